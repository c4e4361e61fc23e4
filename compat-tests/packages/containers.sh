# Part of the suite "packages": the image, alone and as the compose file and the chart run it.
bundle=$dir/bundle
runc() { command runc --root "$dir/runc" "$@"; }

# run NAME KIND FILE: runs the container that a compose file or rendered chart describes, on a volume of its own.
run() {
  mkdir -p "$dir/$1"
  [ -d "$dir/$1/data" ] || cp -a "$bundle/rootfs/data" "$dir/$1"
  "$PYTHON" "$COMPAT_HERE/packages/container.py" "$2" "$3" "$bundle" "$dir/$1/data" >"$dir/$1/config.json"
  runc run --bundle "$dir/$1" "$1" </dev/null
}

unpack() {
  mkdir "$dir/image"
  tar -xf "$(package "ambry-*-linux-$arch.oci.tar")" -C "$dir/image"
  grep -q '"io.containerd.image.name": "[^"/]*/[^"]*ambry:[0-9]' "$dir/image/index.json"
  umoci unpack --image "$dir/image:$(umoci list --layout "$dir/image")" "$bundle"
}

start() {
  run "$@" &
  trap "runc kill $1 KILL 2>/dev/null; wait" EXIT
  eventually runc exec "$1" mc ready local
}

stop() {
  runc kill "$1" TERM
  trap - EXIT
  wait $!
}

compose() {
  export MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY
  start composed compose "$COMPAT_PACKAGES/compose.yaml"
  same "$(runc exec composed id -u)" 10001
  runc exec --cwd /usr/lib/ambry composed mc ready local
  runc exec composed curl --fail --silent http://localhost:9000/minio/health/live
  runc exec composed timeout 5s bash -c ':> /dev/tcp/127.0.0.1/9000'
  runc exec composed /usr/bin/docker-entrypoint.sh minio --version
  aws s3 cp "$dir/file" s3://first/file
  stop composed
  start composed compose "$COMPAT_PACKAGES/compose.yaml"
  has_file
  stop composed
}

render() { helm template store "$(package 'ambry-*.tgz')" --values "$COMPAT_HERE/packages/values.yaml" "$@"; }

values() {
  helm lint --strict "$(package 'ambry-*.tgz')" --values "$COMPAT_HERE/packages/values.yaml"
  render --set existingSecret=mine >"$dir/existing.yaml"
  grep -q '"key":"rootPassword","name":"mine"' "$dir/existing.yaml"
  lacks 'rootPassword: ' "$dir/existing.yaml"
}

# rendered KIND EXPRESSION [options]: the value of a Python expression of that object, `it`.
rendered() {
  render "${@:3}" | "$PYTHON" -c "import sys, yaml
print(*[$2 for it in yaml.safe_load_all(sys.stdin) if it and it['kind'] == '$1'])"
}

names() {
  local image file
  image=$(umoci list --layout "$dir/image")
  same "$(rendered StatefulSet "it['spec']['template']['spec']['containers'][0]['image']")" "$image"
  for file in compose.yaml compose-cluster.yaml; do
    same "$(sed -n 's/^ *image: //p' "$COMPAT_PACKAGES/$file")" "$image"
  done
}

growth() {
  local larger=(--set persistence.size=20Gi --set persistence.firstSize=10Gi)
  same "$(rendered StatefulSet it "${larger[@]}")" "$(rendered StatefulSet it)"
  same "$(rendered PersistentVolumeClaim "(it['metadata']['name'], it['spec']['resources'])" "${larger[@]}")" \
    "('data-store-ambry-0', {'requests': {'storage': '20Gi'}})"
}

extras() {
  local pod="it['spec']['template']['spec']" volume=(--set-json 'extraVolumes=[{"name":"ca","secret":{"secretName":"ca"}}]'
    --set-json 'extraVolumeMounts=[{"name":"ca","mountPath":"/etc/ca"}]')
  same "$(rendered Ingress "[rule['host'] for rule in it['spec']['rules']]" --set-json 'ingress.hosts=[]')" "['']"
  same "$(rendered StatefulSet "[one['name'] for one in ${pod}['volumes']]" "${volume[@]}")" "['ca', 'access']"
  same "$(rendered StatefulSet "${pod}['containers'][0]['volumeMounts'][-1]['mountPath']" "${volume[@]}")" /etc/ca
}

test_pod() {
  same "$(rendered Pod "it['metadata']['annotations']['helm.sh/hook']")" test
  same "$(rendered Pod "' '.join(it['spec']['containers'][0]['args'])")" \
    "ambryctl canary --endpoint=http://store-ambry:9000"
  test -x "$bundle/rootfs/usr/bin/ambryctl"
}

chart() {
  local s3=$AWS_ENDPOINT_URL writer=writer:the-secret-of-the-writer reporter=reporter:the-secret-of-the-reporter
  render >"$dir/chart.yaml"
  start charted StatefulSet "$dir/chart.yaml"

  eventually signed --user $writer -T "$dir/file" "$s3/assets/file"
  curl --fail --silent "$s3/assets/file" | cmp - "$dir/file"
  signed --user $writer "$s3/backups?object-lock=" | contains Enabled
  signed --user $reporter "$s3/backups?prefix=reports%2Fa"
  refuses AccessDenied signed --user $reporter "$s3/backups?prefix=other"
  curl --fail --silent "$s3/minio/v2/metrics/cluster" | contains ambry_ready
  curl --silent --head --header 'Origin: https://app.example' "$s3/assets/file" | contains -i '^access-control-allow-origin'
  curl --silent --head --header 'Origin: https://other.example' "$s3/assets/file" | lacks -i ^access-control-allow
  stop charted
}

# answers STATUSES TEXT SCRIPT: runs a script of the chart in the image, beside a pod that answers so about maintenance.
answers() {
  HOSTS=127.0.0.1 "$PYTHON" "$COMPAT_HERE/packages/maintenance.py" "$1" "$2" chroot "$bundle/rootfs" /bin/sh -c "$3"
}

maintenance() {
  local hook stop container="it['spec']['template']['spec']['containers'][0]"
  local cluster=(--set mode=distributed,maintenance.waitSeconds=0)
  hook=$(rendered Job "${container}['args'][2]" "${cluster[@]}" --show-only templates/upgrade.yaml)
  stop=$(rendered StatefulSet "${container}['lifecycle']['preStop']['exec']['command'][2]" --set mode=distributed)
  answers 200 ready "$hook"
  refuses "may not survive" answers 412 no "$hook"
  answers 412 "ask 'ambryctl health --survives machine'" "$hook"
  answers 412,412,200 no "$stop"
  # The job that checks these values' policies also runs before an upgrade.
  same "$(render "${cluster[@]}" | grep -c 'Source: .*/upgrade.yaml')" 1
  render "${cluster[@]}" --set maintenance.checkBeforeUpgrade=false | lacks /upgrade.yaml
  render | lacks -e /upgrade.yaml -e preStop:
}

check "the image unpacks" unpack
check "the compose file's container is healthy, not root, and keeps its volume" compose
need helm "micromamba install -c conda-forge kubernetes-helm"
check "the packaged chart takes MinIO's values" values
check "the chart and the compose files name the image" names
check "a larger volume changes the chart's claim and not its stateful set" growth
check "the chart takes further volumes, and an ingress without hosts" extras
check "an upgrade and a stopping pod ask whether the cluster survives it" maintenance
check "the chart's test is the canary, which the image has" test_pod
check "the chart's container creates its buckets and users, and takes its keys" chart
