# Reverse proxies in front of the store, with the least configuration that S3 needs: the Host header and the path stay as
# they were signed. Each function writes its files into the current folder and becomes the proxy. It listens on the
# loopback at $plain, and at $secure with the certificate $COMPAT_TLS.crt, and forwards to $upstream (HOST:PORT).
# Admin listeners, automatic certificates and version checks are off.

run_caddy() {
  cat >Caddyfile <<END
{
	admin off
	auto_https off
	persist_config off
	ocsp_stapling off
	default_bind 127.0.0.1
}
http://:$plain {
	reverse_proxy $upstream
}
https://:$secure {
	tls $COMPAT_TLS.crt $COMPAT_TLS.key
	reverse_proxy $upstream
}
END
  XDG_DATA_HOME=$PWD XDG_CONFIG_HOME=$PWD exec caddy run --config Caddyfile
}

run_traefik() {
  cat >traefik.yml <<END
global: { checkNewVersion: false, sendAnonymousUsage: false }
entryPoints:
  plain: { address: "127.0.0.1:$plain", http: { sanitizePath: false } }
  secure: { address: "127.0.0.1:$secure", http: { sanitizePath: false } }
providers: { file: { filename: "$PWD/routes.yml" } }
END
  cat >routes.yml <<END
http:
  routers:
    plain: { entryPoints: [plain], rule: 'PathPrefix("/")', service: s3 }
    secure: { entryPoints: [secure], rule: 'PathPrefix("/")', service: s3, tls: {} }
  services:
    s3: { loadBalancer: { servers: [{ url: "http://$upstream" }] } }
tls:
  stores:
    default: { defaultCertificate: { certFile: "$COMPAT_TLS.crt", keyFile: "$COMPAT_TLS.key" } }
END
  exec traefik --configFile=traefik.yml
}

run_nginx() {
  cat >nginx.conf <<END
daemon off;
master_process off;
user $(id -un) $(id -gn); # A build's default group need not exist on this system.
pid nginx.pid;
events {}
http {
  access_log off;
  $(printf '%s_temp_path temp; ' client_body proxy fastcgi uwsgi scgi)
  server {
    listen 127.0.0.1:$plain;
    listen 127.0.0.1:$secure ssl;
    ssl_certificate $COMPAT_TLS.crt;
    ssl_certificate_key $COMPAT_TLS.key;
    client_max_body_size 0;
    ignore_invalid_headers off; # Otherwise nginx drops signed metadata with an underscore in its name.
    location / {
      proxy_pass http://$upstream;
      proxy_http_version 1.1;
      proxy_set_header Host \$http_host;
      proxy_request_buffering off;
      proxy_buffering off;
    }
  }
}
END
  exec nginx -p "$PWD" -e stderr -c nginx.conf
}

run_haproxy() {
  cat "$COMPAT_TLS.crt" "$COMPAT_TLS.key" >haproxy.pem
  cat >haproxy.cfg <<END
global
  maxconn 400
resolvers default # Empty, so that HAProxy opens no socket to the name servers of the machine.
listen s3
  mode http
  timeout connect 10s
  timeout client 60s
  timeout server 60s
  bind 127.0.0.1:$plain
  bind 127.0.0.1:$secure ssl crt haproxy.pem
  server store $upstream
END
  exec haproxy -db -f haproxy.cfg
}
