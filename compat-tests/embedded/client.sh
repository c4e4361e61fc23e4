# shellcheck shell=bash disable=SC2154 # packages.sh defines the variables.
# Sourced by `run`: compiles the program of docs/client.md against the packed Ambry.Client alone. The program stores
# 100 MB on a real node and reads them back, with a heap that cannot hold them.
mkdir "$work/client" "$work/node"
cd "$work/client" || exit
awk '/^```/ { if (inside) exit; inside = ($0 == "```csharp"); next } inside' "$root/docs/client.md" >Program.cs
cat >client.csproj <<EOF
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <RestoreAdditionalProjectSources>$work/packages</RestoreAdditionalProjectSources>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Ambry.Client" Version="$version" />
  </ItemGroup>
</Project>
EOF
dotnet build -c Release -nologo -v q -o out
if grep -iE 'AspNetCore|LiteDB' out/client.deps.json out/client.runtimeconfig.json; then
  echo "Ambry.Client brings a dependency of the server" >&2
  exit 1
fi

cd "$work/node" || exit
read -r port admin < <(python3 -c '
import socket
sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
print(*(one.getsockname()[1] for one in sockets))')
ambryctl=$root/tools/ambryctl/bin/Release/net11.0/ambryctl
"$ambryctl" cluster init --out map.json --name client --replicas 1 --partitions 1 --partition-capacity 512MiB \
  --dc dc1=1 --node "dc1/rack1/127.0.0.1:$port,disk=disk0:1GiB" >/dev/null
"$ambryctl" cluster secret --gateway-of cluster-secret --out gateway-secret >/dev/null
cat >node.json <<EOF
{
  "roles": ["data"], "dataCenter": 1, "dataDir": "data", "clusterMap": "map.json", "segmentSize": "32MiB",
  "node": { "host": "127.0.0.1", "port": $port }, "admin": "127.0.0.1:$admin",
  "clusterSecret": { "file": "cluster-secret" }
}
EOF
mkdir data
head -c 100000000 /dev/urandom >original

# A subshell, so that its trap stops the node before the folder is removed.
(
  "$root/src/Ambry.Host/bin/Release/net11.0/ambry" server --config node.json >log 2>&1 &
  node=$!
  trap '[ $? -eq 0 ] || tail -n 20 log >&2; kill "$node"; wait "$node" || true' EXIT
  curl --silent --fail --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null \
    "http://127.0.0.1:$admin/health/ready"
  DOTNET_GCHeapHardLimit=0x5000000 dotnet ../client/out/client.dll "127.0.0.1:$port" gateway-secret original copy >output
)
cmp original copy
diff - output <<EOF
original has 100000000 bytes
The blob is deleted
EOF
echo "Ambry.Client stored 100 MB and read them back"
