# Part of the suite "packages": the archive, the .NET tools and the Debian package.
checksums() { cd "$COMPAT_PACKAGES" && sha256sum --check --quiet SHA256SUMS; }

archive() {
  mkdir "$debian/opt/ambry"
  tar -xzf "$(package "ambry-*-linux-$arch.tar.gz")" -C "$debian/opt/ambry" --strip-components 1
  test ! -e "$debian/usr/share/dotnet"
  mount -t proc proc "$debian/proc"
  chroot "$debian" /opt/ambry/ambryctl --version
  chroot "$debian" sh -c 'cd /opt/ambry && ./ambryctl --version'
  serves chroot "$debian" /opt/ambry/ambry dev --data /tmp/data
}

notices() {
  local name
  for name in LiteDB DotNext.Net.Cluster "Microsoft.NETCore.App.Runtime.linux-$arch"; do
    grep -q "pkg:nuget/$name@" "$debian/opt/ambry/sbom.cdx.json"
    grep -q "^$name [0-9]" "$debian/opt/ambry/THIRD-PARTY-NOTICES.txt"
  done
  for name in npm/plotly.js@ generic/curl@ \
    "generic/openssl@$(grep -ahoP -m1 'OpenSSL \K[\d.]+(?= \d+ \w+ \d{4})' "$debian"/opt/ambry/*librdkafka.so)\""; do
    grep -qF "pkg:$name" "$debian/opt/ambry/sbom.cdx.json"
  done
  for name in "NPGSQL SPECIFICALLY DISCLAIMS" "Daniel Stenberg" "SIL OPEN FONT LICENSE"; do
    grep -q "$name" "$debian/opt/ambry/THIRD-PARTY-NOTICES.txt"
  done
  for name in "$COMPAT_PACKAGES"/*.nupkg; do
    "$PYTHON" -m zipfile --extract "$name" "$dir/nupkg/${name##*/}"
    grep -q '<license type="expression">Apache-2.0<' "$dir/nupkg/${name##*/}"/*.nuspec
    grep -q '^LiteDB ' "$dir/nupkg/${name##*/}/THIRD-PARTY-NOTICES.txt"
  done
}

manual() {
  local page pages
  pages=$(grep -rhoE --include='*.cs' 'docs/[a-z/-]+\.md' "$COMPAT_ROOT/src" "$COMPAT_ROOT/tools/ambryctl" | sort -u)
  dpkg-deb --contents "$(package "ambry_*_${arch/x64/amd64}.deb")" >"$dir/contents"
  for page in $pages; do
    cmp "$COMPAT_ROOT/$page" "$debian/opt/ambry/$page"
    grep -q "/usr/share/doc/ambry/$page$" "$dir/contents"
  done
}

tools() {
  cd "$dir"
  dotnet tool install Ambry.S3.Tool --tool-path tools --source "$COMPAT_PACKAGES"
  dotnet tool install Ambry.S3.Control --tool-path tools --source "$COMPAT_PACKAGES"
  tools/ambryctl --version
  serves tools/ambry dev --data "$dir/tool-data"
  tools/ambryctl verify "$dir/tool-data"
}

# Runs a command in the booted Debian system.
inside() { nsenter --target "$(pgrep --parent "$(cat "$dir/nspawn.pid")" | sed -n 1p)" --mount --pid --root --wd "$@"; }

boot() {
  umount "$debian/proc" || true
  cp "$(package "ambry_*_${arch/x64/amd64}.deb")" "$debian/root/ambry.deb"
  systemd-nspawn --quiet --boot --directory "$debian" --register=no --keep-unit --link-journal=no --console=passive \
    --machine "ambry-$RANDOM" >"$dir/nspawn.log" 2>&1 &
  echo $! >"$dir/nspawn.pid"
  eventually inside systemctl is-active basic.target || { cat "$dir/nspawn.log"; return 1; }
}

service() {
  inside dpkg --install /root/ambry.deb
  same "$(inside systemd-analyze verify --man=no ambry.service 2>&1)" ""
  inside test -f /usr/share/man/man1/ambry.1.gz

  # The installation has waited for the service's notification.
  is_ready || { inside journalctl -u ambry; return 1; }
  same "$(inside stat -c '%U %a' /var/lib/ambry/credentials.json)" "ambry 600"
  printf 'AMBRY_ACCESS_KEY=%s\nAMBRY_SECRET_KEY=%s\n' "$AMBRY_ACCESS_KEY" "$AMBRY_SECRET_KEY" >>"$debian/etc/default/ambry"
  inside systemctl restart ambry
  takes_file
}

upgrade() {
  inside dpkg --install /root/ambry.deb
  has_file
}

purge() {
  inside dpkg --purge ambry
  is_stopped
  inside test ! -e /usr/lib/ambry
  inside dpkg --install /root/ambry.deb
  AWS_ACCESS_KEY_ID=$(root_key accessKey) AWS_SECRET_ACCESS_KEY=$(root_key secretKey) has_file
}

root_key() { sed -nE "s/.*\"$1\": *\"([^\"]*)\".*/\1/p" "$debian/var/lib/ambry/credentials.json"; }

check "the checksums match" checksums
check "the archive serves S3 on a system without .NET" archive
check "the SBOM and the notices name the libraries and the runtime" notices
check "the archive and the Debian package carry the pages that messages name" manual
check "the .NET tools install from a folder and serve S3" tools
check "a Debian system boots" boot
check "the Debian package installs a valid service that serves S3" service
check "the service keeps its data and settings over an upgrade" upgrade
check "a purge stops the service and keeps the data" purge
kill "$(cat "$dir/nspawn.pid")"
eventually is_stopped
