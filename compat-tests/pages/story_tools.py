"""Commands that need no store. Those for Kubernetes meet an API server without nodes."""

from commands import ROOT
from reader import HERE, Process, reads, run, sh, text, write


@reads("ambryctl")
def both_programs_describe_themselves():
    run("--help", "Back up and recover:.*audit")
    run("dotnet ambry.dll", "restore", {"ambry.dll": "$(command -v ambry).dll"}, "--help", page="memory")


@reads("sessions")
def kubernetes_shows_its_keys_to_a_gateway():
    sh("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 "
       "-keyout key.pem -out cert.pem")
    write("tokens", "the-token,admin,admin,system:masters\n")
    sh("""kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority cert.pem
          kubectl config set-credentials test --token the-token
          kubectl config set-context test --cluster test --user test
          kubectl config use-context test""")
    Process("etcd --unsafe-no-fsync")
    Process("kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 "
            "--endpoint-reconciler-type none --authorization-mode RBAC --token-auth-file tokens --tls-cert-file cert.pem "
            "--tls-private-key-file key.pem --service-account-issuer https://127.0.0.1:6443 --service-account-key-file cert.pem "
            "--service-account-signing-key-file key.pem")
    sh("kubectl get --raw /readyz", wait=True)
    run("kubectl get", '"issuer"')
    fetch = "curl -s --cacert cert.pem https://127.0.0.1:6443/openid/v1/jwks"
    sh(fetch, "Forbidden")
    run("clusterrolebinding")
    sh(fetch, '"keys"', wait=True)


@reads("install")
def the_chart_is_installed():
    sh(f"helm package {ROOT}/tools/packaging/chart --version 1.0.0")
    run("mode=distributed", swap={"VERSION": "1.0.0"})
    sh("kubectl get statefulset s3-ambry -o yaml", r"replicas: 3.*https://s3-ambry-\{0...2\}")
    sh("helm uninstall s3")
    run("image.repository", swap={"VERSION": "1.0.0", "…": "localhost/mine"})
    sh("kubectl get statefulset s3-ambry -o yaml", "image: localhost/mine")


@reads("client")
def both_packages_are_added_to_a_project():
    folder = {"PACKAGES": f"{HERE}/packages"}
    for command in (text("dotnet pack", folder), text("dotnet pack src", folder, page="embedded")):
        sh(f"cd {ROOT}; {command} --no-build")
    # The packages that the build has fetched stand in for nuget.org.
    sh('dotnet nuget remove source nuget.org; dotnet nuget add source "$COMPAT_NUGET_CACHE"; dotnet new console -o project')
    run("nuget add source", swap=folder)
    for command in (text("add package"), text("add package", page="embedded")):
        sh(f"cd project; {command}")
    sh("cat project/obj/project.assets.json", "Ambry.Client.dll.*Ambry.S3.Embedded.dll")
