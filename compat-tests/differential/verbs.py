"""Every verb of MinIO's client."""
import re
from concurrent.futures import ThreadPoolExecutor, wait

from steps import Step, case, covers

# These concern MinIO's drives and pools.
OF_DRIVES = {"admin heal", "admin decommission", "admin rebalance", "admin scanner"}

# These call MinIO's company or download a program, and ask no store.
OF_THE_VENDOR = {"license", "support", "update", "admin update"}

WORKING = """
    alias set other http://127.0.0.1:PORT rootuser the-root-password
    alias list other
    alias remove other
    mb s3/data
    mb --ignore-existing s3/data
    mb --with-lock s3/locked
    cp tree/a.txt s3/data/a.txt
    cp --attr colour=red --tags kind=test tree/a.txt 's3/data/with space+ü'
    cp --recursive tree/ s3/data/tree/
    cp s3/data/a.txt s3/data/copy.txt
    put tree/a.txt s3/data/put.txt
    get s3/data/put.txt got.txt
    mv s3/data/put.txt s3/data/moved.txt
    cat s3/data/moved.txt
    head -n 1 s3/data/a.txt
    ls s3/data
    ls --recursive s3/data/tree
    ls --incomplete s3/data
    tree --files s3/data/tree
    du s3/data
    find s3/data --name *.txt
    mirror s3/data/tree s3/data/mirrored
    diff s3/data/tree s3/data/mirrored
    tag set s3/data/a.txt a=1&b=2
    tag list s3/data/a.txt
    tag remove s3/data/a.txt
    tag set s3/data team=storage
    tag list s3/data
    anonymous set download s3/data/tree
    anonymous list s3/data
    anonymous links --recursive s3/data/tree
    anonymous get-json s3/data
    anonymous set none s3/data/tree
    encrypt set sse-s3 s3/data
    encrypt info s3/data
    encrypt clear s3/data
    version enable s3/data
    version info s3/data
    rm s3/data/a.txt
    undo s3/data/a.txt
    cat s3/data/a.txt
    version suspend s3/data
    retention set --default governance 1d s3/locked
    retention info --default s3/locked
    retention clear --default s3/locked
    cp tree/a.txt s3/locked/key
    legalhold set s3/locked/key
    legalhold info s3/locked/key
    legalhold clear s3/locked/key
    rm --recursive --force --versions s3/locked
    rb s3/locked
"""

# Their output has times, rates, signatures, ids or counts of drives, so only success is compared.
SUCCEEDING = """
    ready s3
    ping --count 1 s3
    pipe s3/data/piped
    stat s3/data
    stat s3/data/a.txt
    od if=tree/a.txt of=s3/data/od size=5MiB parts=1
    share download s3/data/a.txt
    share upload s3/data/shared
    share list download
    ilm rule add --expire-days 1 s3/data
    ilm rule list s3/data
    ilm rule remove --all --force s3/data
    event list s3/data
    admin info s3
    admin user list s3
    admin group list s3
    admin policy list s3
    admin accesskey list s3
    quota info s3/data
    admin prometheus generate s3
    admin prometheus metrics s3
    rb --force s3/data
"""

REFUSED = """
    ls s3/none
    cat s3/data/none
    rb s3/data
    retention info s3/data/a.txt
    ilm restore s3/data/a.txt
    replicate list s3/data
    admin top locks s3
    event add s3/data arn:minio:sqs::none:webhook
"""

MISSING = {
    "Select": ["sql --query 'select * from s3object' s3/data/table.csv"],
    "Replication": ["admin replicate info s3"],
    "Administration": [
        "ilm tier list s3", "batch list s3", "idp openid info s3", "idp ldap info s3", "admin config get s3 region",
        "admin kms key list s3", "admin logs s3", "admin config history s3",
        "admin cluster iam export s3", "admin cluster bucket export s3/data"],
}
CORS = "<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>"


def lines(text):
    return [line.strip() for line in text.strip().splitlines()]


def relabelled(s3, line):
    return Step(f"mc {line}", s3.mc(line.replace("PORT", str(s3.port))).outcome)


@case
def verbs_that_work(s3):
    s3.write("tree/a.txt", "one\ntwo\n")
    s3.write("tree/sub/b.txt", "three\n")
    for line in lines(WORKING):
        yield relabelled(s3, line).gives("ok")
    for line in lines(REFUSED):
        yield s3.mc(line).roughly().gives("refused")
    for line in lines(SUCCEEDING):
        yield s3.mc(line).roughly().gives("ok")


@covers("Other administration")
def verbs_that_differ(s3):
    s3.write("table.csv", "a,b\n1,2\n")
    s3.write("cors.xml", CORS)
    s3.prepare("mb s3/data", "cp table.csv s3/data/")
    yield s3.mc("cors set s3/data cors.xml").differs("CORS", "ok")
    yield s3.mc("watch s3/data", seconds=2).gives("waits")
    for row, commands in MISSING.items():
        for line in commands:
            streams = s3.name == "MinIO" and line.startswith("admin logs")
            yield s3.mc(line, seconds=2 if streams else 60).differs(row, "fails")


@case
def a_trace_shows_requests(s3):
    s3.prepare("mb s3/traced")
    with ThreadPoolExecutor() as pool:
        trace = pool.submit(s3.run, ["mc", "admin", "trace", "--errors", "s3"], seconds=30)
        while wait([trace], timeout=0.2).not_done:
            s3.send("GET", "/traced/absent")
    shown = {" ".join(fields) for fields in re.findall(r"\[(.+?)\] (\S+) \S+/traced/absent", trace.result()[1])}
    yield Step("mc admin trace", ", ".join(sorted(shown))).gives("404 Not Found s3.GetObject")


@case
def no_verb_is_left_out(s3):
    def listed(*command):
        section = re.search(r"COMMANDS:\n(.*?)\n\s*\n", s3.run(["mc", *command, "--help"])[1], re.DOTALL)[1]
        return {" ".join([*command, line.split()[0].rstrip(",")]) for line in section.splitlines()}

    tried = [*lines(WORKING), *lines(SUCCEEDING), *lines(REFUSED), "cors", "watch", "admin trace", "admin service",
             *sum(MISSING.values(), [])]
    verbs = {" ".join(line.split()[:2 if line.startswith("admin") else 1]) for line in tried}
    left = (listed() | listed("admin")) - verbs - OF_DRIVES - OF_THE_VENDOR - {"admin"}
    yield Step("verbs without a case", str(sorted(left))).gives("[]")
