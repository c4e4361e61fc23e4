using Ambry.Control;
using Ambry.Control.Feed;

var io = new ControlStreams(Console.Out, Console.Error, !Console.IsErrorRedirected, TimeProvider.System)
{
    OpenPipe = OutputPipe.Open,
};
return await ControlLine.RunAsync(args, io, CancellationToken.None);
