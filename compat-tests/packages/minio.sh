# Part of the suite "packages": compose files as people write them for MinIO, in the image that takes its place.
# shellcheck shell=bash disable=SC2154 # packages.sh sets dir and arch.
unpack_for_minio() {
  mkdir "$dir/minio-image"
  tar -xf "$(package "ambry-*-linux-$arch-minio.oci.tar")" -C "$dir/minio-image"
  umoci unpack --image "$dir/minio-image:$(umoci list --layout "$dir/minio-image")" "$dir/minio-bundle"
}

check "the image for MinIO's place unpacks" unpack_for_minio
for file in "$COMPAT_HERE"/packages/compose/*.yaml; do
  name=$(basename "$file" .yaml)
  check "compose file: $name" "$PYTHON" "$COMPAT_HERE/packages/compose.py" "$dir/minio-bundle" "$file" "$dir/compose/$name"
  sed -n 's/^ready after/    &/p' "$COMPAT_SCRATCH/check.out"
done
