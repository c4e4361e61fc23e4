"""The flags of MinIO's client that send plain S3. After a write, the object's whole description is compared."""
import base64
import re

from steps import Step, case, covers
from verbs import lines

WRITES = """
    cp --storage-class REDUCED_REDUNDANCY --attr 'Cache-Control=no-cache;job=1' --tags a=b --disable-multipart f.txt TARGET
    cp --preserve s3/opt/source/f.txt TARGET
    cp --attr job=2 s3/opt/source/f.txt TARGET
    cp --tags c=d s3/opt/source/f.txt TARGET
    cp --storage-class REDUCED_REDUNDANCY s3/opt/source/f.txt TARGET
    cp --version-id VERSION s3/opt/source/f.txt TARGET
    cp --recursive --rewind 2099.01.01 s3/opt/source/ TARGET
    cp --retention-mode governance --retention-duration 1d --legal-hold on f.txt TARGET
    cp --enc-s3 s3/opt f.txt TARGET
    mv --recursive --storage-class STANDARD --attr a=b --tags a=b --disable-multipart --enc-s3 s3/opt moved/ TARGET
    mv --preserve s3/opt/moved/f.txt TARGET
    mirror --overwrite --remove --region us-east-1 --disable-multipart --storage-class STANDARD --attr a=b s3/opt/source TARGET
    mirror --exclude-storageclass GLACIER --enc-s3 s3/opt s3/opt/source TARGET
    put --parallel 2 --part-size 5MiB --storage-class REDUCED_REDUNDANCY large TARGETf.txt
    put --disable-multipart --enc-s3 s3/opt f.txt TARGET
    pipe --storage-class STANDARD --attr a=b --tags a=b --concurrent 2 --part-size 5MiB TARGETf.txt
"""

OTHERS = """
    cat --version-id VERSION --offset 1 OBJECT
    cat --rewind 2099.01.01 --tail 2 OBJECT
    cat --part-number 1 OBJECT
    head --version-id VERSION OBJECT
    head --rewind 2099.01.01 OBJECT
    get --version-id VERSION OBJECT got
    du --versions --rewind 2099.01.01 s3/opt/source
    find --versions s3/opt/source
    ls --versions --rewind 2099.01.01 --recursive --storage-class STANDARD s3/opt/source
    ls --incomplete s3/opt
    tree --rewind 2099.01.01 s3/opt/source
    stat --versions --recursive --rewind 2099.01.01 s3/opt/source
    stat --version-id VERSION --no-list OBJECT
    tag set --recursive --versions --rewind 2099.01.01 --exclude-folders s3/opt/source/ all=1
    tag set --version-id VERSION OBJECT one=1
    tag list --recursive --versions --rewind 2099.01.01 s3/opt/source/
    tag list --version-id VERSION OBJECT
    tag remove --version-id VERSION OBJECT
    tag remove --recursive --versions --rewind 2099.01.01 s3/opt/source/
    legalhold set --version-id VERSION OBJECT
    legalhold set --recursive --versions --rewind 2099.01.01 s3/opt/source/
    legalhold clear --version-id VERSION OBJECT
    legalhold info --version-id VERSION OBJECT
    legalhold info --recursive --versions --rewind 2099.01.01 s3/opt/source/
    legalhold clear --recursive --versions --rewind 2099.01.01 s3/opt/source/
    retention set --recursive --versions --rewind 2099.01.01 governance 2d s3/opt/source/
    retention set --bypass --version-id VERSION governance 1d OBJECT
    retention info --version-id VERSION OBJECT
    retention info --recursive --versions --rewind 2099.01.01 s3/opt/source/
    retention clear --version-id VERSION OBJECT
    retention clear --recursive --versions --rewind 2099.01.01 s3/opt/source/
    retention set --default governance 1d s3/opt
    retention info --default s3/opt
    retention clear --default s3/opt
    share download --version-id VERSION --expire 1h OBJECT
    share download --recursive s3/opt/source/
    share upload --recursive --expire 1h --content-type text/plain s3/opt/in/
    rm --bypass --version-id VERSION OBJECT
    rm OBJECT
    undo --recursive --force --last 1 --action DELETE s3/opt/source/
    rm --recursive --force --versions --non-current s3/opt/source/
    rm --recursive --force --versions --rewind 2099.01.01 s3/opt/source/
    rm --recursive --force --incomplete s3/opt
    pipe --enc-s3 s3/opt s3/opt/piped
    mb --region us-east-1 --ignore-existing --with-lock --with-versioning s3/more
    rb --force s3/more
    alias set --path on --api S3v4 other URL rootuser the-root-password
"""

LINES = lines(WRITES) + lines(OTHERS)
CUSTOMER_KEY = base64.b64encode(b"k" * 32).decode().rstrip("=")


def comparable(value):
    """Drops dates and signatures, and the checksum that Ambry, like AWS, gives to every object."""
    if isinstance(value, dict):
        return {key: comparable(item) for key, item in value.items() if not re.search("(?i)until|checksum|share|modTime", key)}
    return list(map(comparable, value)) if isinstance(value, list) else value


@case
def flags_of_plain_s3(s3):
    for name, content in {"f.txt": "one\n", "moved/f.txt": "two\n", "large": "0123456789" * 1_100_000}.items():
        s3.write(name, content)
    s3.prepare("mb --with-lock s3/opt", "cp f.txt s3/opt/moved/")
    version = s3.send("PUT", "/opt/source/f.txt", body="first\n")[1]["x-amz-version-id"]
    s3.prepare("cp --tags from=source --attr from=source f.txt s3/opt/source/")
    for number, line in enumerate(LINES):
        words = {"VERSION": version, "TARGET": f"s3/opt/{number}/", "OBJECT": "s3/opt/source/f.txt", "URL": s3.url}
        filled = re.sub("|".join(words), lambda word, words=words: words[word[0]], line)
        step = Step(f"mc {line}", s3.mc(filled, comparable, stdin="piped").outcome)
        # A pipe prints its progress even with --json.
        yield (step.roughly() if line.startswith("pipe") else step).gives("ok")
        if "TARGET" in line:
            yield Step(f"after {line}", s3.mc(f"stat s3/opt/{number}/f.txt", comparable).outcome).gives("ok")
            tags = re.findall("<Key>(.*?)</Key><Value>(.*?)<", s3.send("GET", f"/opt/{number}/f.txt?tagging=")[2])
            yield Step(f"the tags after {line}", str(tags))


@covers("Checksums")
def checksums_are_stored(s3):
    s3.write("small", "one\n")
    s3.write("large", "0123456789" * 1_100_000)
    s3.prepare("mb s3/sums")
    for algorithm in ["CRC32", "CRC32C", "SHA1", "SHA256", "CRC64NVME", "CRC32-FO", "CRC32C-FO"]:
        for command in ["cp small", "put --part-size 5MiB large"]:
            yield s3.mc(f"{command} s3/sums/{algorithm} --checksum {algorithm}").gives("ok")
            yield s3.mc(f"stat s3/sums/{algorithm}").gives(algorithm.removesuffix("-FO") + '": ')
    yield s3.mc("cp --checksum MD5 small s3/sums/md5").gives("ok")


@covers("Keys")
def keys_are_never_ignored(s3):
    s3.write("small", "one\n")
    s3.prepare("mb s3/keys")
    yield s3.mc("cp --enc-kms s3/keys=absent small s3/keys/a").roughly().gives("refused")
    yield s3.mc(f"cp --enc-c s3/keys={CUSTOMER_KEY} small s3/keys/a").roughly().gives("refused")
    yield s3.mc("cat s3/keys/a").roughly().gives("refused")


@covers("Signature Version 2")
def old_signatures_cannot_force_a_deletion(s3):
    s3.prepare(f"alias set --api S3v2 old {s3.url} rootuser the-root-password")
    s3.prepare("mb old/signed", "pipe --tags a=b old/signed/tagged", "cp old/signed/tagged old/signed/copy")
    yield s3.mc("ls old/signed", len).gives("ok 2")
    yield s3.mc("find --tags a=b old/signed").differs("Signature Version 2", "fails SignatureDoesNotMatch")
    yield s3.mc("rm --force --purge old/signed/tagged").differs("Signature Version 2", "fails AccessDenied")


@covers("Scraping")
def every_form_of_metrics_is_served(s3):
    s3.prepare("mb s3/scraped")
    for form in ["node --api-version v2", "api --api-version v3 --bucket scraped"]:
        yield s3.mc(f"admin prometheus generate s3 {form} --public").gives("/minio/")
        yield s3.mc(f"admin prometheus metrics s3 {form}").roughly().gives("ok")
