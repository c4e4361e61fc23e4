using System.Security.Cryptography;
using Ambry.S3.Auth;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.Auth;

public sealed class ThreadHmacTests
{
    [Fact]
    public void Each_text_is_signed_with_its_own_key_in_any_order_of_keys()
    {
        byte[][] keys = [[1], [2], [1]];
        byte[] mac = new byte[HMACSHA256.HashSizeInBytes];
        byte number = 0;
        foreach (int key in (int[])[0, 0, 0, 1, 0, 1, 1, 1, 2, 2, 0])
        {
            byte[] text = [number++];
            ThreadHmac.Compute(keys[key], text, mac);
            mac.ShouldBe(HMACSHA256.HashData(keys[key], text));
        }
    }

    [Fact]
    public void A_failed_call_leaves_nothing_for_the_next()
    {
        byte[] key = [7];
        byte[] mac = new byte[HMACSHA256.HashSizeInBytes];
        ThreadHmac.Compute(key, "a"u8, mac);
        Should.Throw<ArgumentException>(() => ThreadHmac.Compute(key, "b"u8, new byte[1]));

        ThreadHmac.Compute(key, "c"u8, mac);

        mac.ShouldBe(HMACSHA256.HashData(key, "c"u8));
    }
}
