# Varnish in front of the website listener; see websites.md. The suite `website` runs this file.
vcl 4.1;

import std;

backend ambry {
    .host = "127.0.0.1";
    .port = "8080";
}

# The gateways. A TLS proxy in front of Varnish must not have one of these addresses, unless it uses the PROXY protocol.
acl purgers {
    "127.0.0.1";
}

sub vcl_recv {
    if (req.method == "PURGE") {
        if (client.ip !~ purgers) {
            return (synth(403));
        }
        if (!req.http.Surrogate-Key) {
            return (purge);
        }
        if (req.http.Surrogate-Key ~ "^[a-z0-9./-]+$" &&
            std.ban("obj.http.Surrogate-Key ~ (^|\s)\Q" + req.http.Surrogate-Key + "\E(\s|$)")) {
            return (synth(200));
        }
        return (synth(400));
    }

    # The website ignores all three. A purge by URL would miss the copies under other queries.
    set req.url = regsub(req.url, "\?.*", "");
    unset req.http.Cookie;
    unset req.http.Authorization;
}

sub vcl_deliver {
    unset resp.http.Surrogate-Key;
    unset resp.http.Cache-Tag;
    if (obj.hits > 0) {
        set resp.http.X-Cache = "hit";
    } else {
        set resp.http.X-Cache = "miss";
    }
}
