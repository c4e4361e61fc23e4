# shellcheck shell=bash disable=SC1091
# Upload checks against real clamd and c-icap, with two signatures: see scan_suite.py.
. "$COMPAT_HERE/lib/check.sh"
need_boto3
need_node console
need_chromium
for program in clamd c-icap; do
  command -v $program >/dev/null || { echo "not ok $program is not installed: .ci/install --full"; exit 0; }
done
server_pick_ports
clamd_port=$COMPAT_PORT icap_port=$COMPAT_ADMIN_PORT
server_pick_ports
handle_port=$COMPAT_PORT
. "$COMPAT_HERE/lib/own_server.sh" scan

export SCAN_MARK=this-text-marks-a-file-for-the-upload-check
mkdir signatures
echo "Ambry.Mark:0:*:$(printf %s "$SCAN_MARK" | od -An -v -tx1 | tr -d ' \n')" >signatures/mark.ndb
echo "44d88612fea8a8f36de82e1278abb02f:68:Eicar-Test-Signature" >signatures/eicar.hdb

# The path of a socket is short. The limits are below the server's, so that both kinds of refusal occur.
sockets=$(mktemp -d /tmp/scan.XXXXXX)
cat >clamd.conf <<END
Foreground yes
DatabaseDirectory $PWD/signatures
TemporaryDirectory $PWD
LocalSocket $sockets/clamd
TCPAddr 127.0.0.1
TCPSocket $clamd_port
MaxFileSize 12M
StreamMaxLength 16M
AlertExceedsMax yes
END

# .ci/install only unpacks the packages, so the modules are beside the program.
root=$(dirname "$(realpath "$(command -v c-icap)")")/../..
modules=$(find "$root/usr/lib" -maxdepth 2 -name c_icap -print -quit)
cat >icap.conf <<END
Port 127.0.0.1:$icap_port
ServerName localhost
StartServers 1
PidFile $PWD/icap.pid
CommandsSocket $sockets/icap
ServerLog $PWD/icap.log
TmpDir $PWD
ModulesDir $modules
ServicesDir $modules
TemplateDir $root/usr/share/c_icap/templates
LoadMagicFile $root/etc/c-icap/c-icap.magic
Module common clamd_mod.so
clamd_mod.ClamdHost 127.0.0.1
clamd_mod.ClamdPort $clamd_port
Service echo srv_echo.so
Service antivirus_module virus_scan.so
ServiceAlias avscan virus_scan?allow204=on&sizelimit=off&force=on&mode=simple
END

is_listening() {
  for _ in $(seq 300); do
    (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null && return 0
    sleep 0.1
  done
  cat clamd.log icap.log >&2
  return 1
}

scanners=()
trap 'kill "${scanners[@]}"; kill -CONT "${scanners[@]}"; server_stop; wait; rm -rf "$sockets"' EXIT
start_clamd() {
  clamd -c clamd.conf >>clamd.log 2>&1 &
  scanners+=($!)
  is_listening "$clamd_port" || exit 1
}
start_icap() {
  c-icap -N -f "$PWD/icap.conf" >>icap.log 2>&1 &
  scanners+=($!)
  is_listening "$icap_port" || exit 1
  # It listens before it has looked for its engine.
  (exec 3<>"/dev/tcp/127.0.0.1/$icap_port" && printf 'OPTIONS icap://localhost/echo ICAP/1.0\r\n\r\n' >&3 && read -r -t 30 <&3)
}
start_clamd
start_icap

server_start "$PWD/data" --scan-bytes-max 20MiB --scan-timeout 15s --scan-eicar-exempt echo \
  --scanner "clamd=clamd://127.0.0.1:$clamd_port" --scanner "socket=clamd://$sockets/clamd" \
  --scanner "icap=icap://127.0.0.1:$icap_port/avscan" --scanner "echo=icap://127.0.0.1:$icap_port/echo" \
  --scanner "away=clamd://$sockets/none" --scanner "misspelt=icap://127.0.0.1:$icap_port/none" \
  --handle-listen "127.0.0.1:$handle_port" --handle-scanner socket || exit 1
CONSOLE_URL=http://127.0.0.1:$COMPAT_ADMIN_PORT/console/ node "$COMPAT_HERE/console/scan.mjs" || exit 1
"$PYTHON" "$COMPAT_HERE/suites/scan_suite.py" "$COMPAT_AMBRYCTL" \
  "127.0.0.1:$COMPAT_ADMIN_PORT" "http://127.0.0.1:$handle_port" "${scanners[0]}"

# A boot in the wrong order leaves c-icap without its engine for good.
server_stop
kill "${scanners[@]}"
wait
scanners=()
sed -i /AlertExceedsMax/d clamd.conf
start_icap
start_clamd
server_start "$PWD/data" --scan-bytes-max 15MiB --scan-eicar-required strict --scanner "clamd=clamd://127.0.0.1:$clamd_port" \
  --scanner={icap,new,strict}"=icap://127.0.0.1:$icap_port/avscan" || exit 1
"$PYTHON" "$COMPAT_HERE/suites/scan_boot_suite.py" "$COMPAT_AMBRYCTL" "127.0.0.1:$COMPAT_ADMIN_PORT"
CONSOLE_URL=http://127.0.0.1:$COMPAT_ADMIN_PORT/console/ node "$COMPAT_HERE/console/scan.mjs" broken
