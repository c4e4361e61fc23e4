# trim.sh ROOT USER: turns extracted Debian packages into the image's base, in place of their installation scripts.
set -eu
cd "$1"
user=$2

# These packages only serve the installation of ca-certificates.
unused=" debconf openssl "

# Vulnerability scanners find the packages of an image without dpkg in status.d.
mkdir -p var/lib/dpkg/status.d
for package in var/cache/apt/archives/*.deb; do
  name=$(dpkg-deb --field "$package" Package)
  case $unused in
    *" $name "*) dpkg-deb --fsys-tarfile "$package" | tar --list | grep -v '/$' | xargs -d '\n' rm -f ;;
    *) dpkg-deb --field "$package" >"var/lib/dpkg/status.d/$name" ;;
  esac
done

mkdir -p etc/ssl/certs usr/lib/ssl
cat usr/share/ca-certificates/mozilla/*.crt >etc/ssl/certs/ca-certificates.crt
ln -sfn /etc/ssl/certs usr/lib/ssl/certs
ln -sf /etc/ssl/certs/ca-certificates.crt usr/lib/ssl/cert.pem
rm -rf usr/share/ca-certificates usr/share/info usr/share/lintian usr/share/locale usr/share/man usr/share/gcc \
  usr/share/gdb usr/lib/*/gconv
find usr/share/doc -type f ! -name copyright -delete

for applet in sh awk base64 basename cat chmod chown cp cut date df dirname du echo env false find grep head hostname \
  id kill ln ls mkdir mktemp mv nc ps rm sed seq sleep sort tail tee test timeout touch tr true wc wget xargs; do
  ln -s busybox "bin/$applet"
done

printf 'root:x:0:0::/root:/bin/sh\nambry:x:%s:%s::/root:/bin/sh\n' "$user" "$user" >etc/passwd
printf 'root:x:0:\nambry:x:%s:\n' "$user" >etc/group
install -d -o "$user" -g "$user" -m 770 data

# Compose files for MinIO mount their certificates at /root/.minio/certs.
chmod 755 root
