global using Ambry.Testing.Network;
global using Shouldly;
global using Xunit;
