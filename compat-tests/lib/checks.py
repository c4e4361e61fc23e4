"""What the suites in Python share: the client, and checks that print one "ok", "not ok" or "skip" line each."""

import os
import random
import traceback

import boto3
from botocore.client import Config
from botocore.exceptions import ClientError, ParamValidationError

ENDPOINT = os.environ["AWS_ENDPOINT_URL"]
MIB = 1024 * 1024
IS_SHORT = bool(os.environ.get("COMPAT_SHORT"))

_checks = []


def client(**settings):
    config = Config(**{"s3": {"addressing_style": "path"}, "retries": {"max_attempts": 2}, **settings})
    return boto3.client("s3", endpoint_url=ENDPOINT, config=config)


def unique_bucket(suite):
    return f"compat-{suite}-{os.getpid()}-{random.randrange(1 << 16)}"


def check(function):
    _checks.append(function)
    return function


def long_check(function):
    """A check that --short leaves out."""
    return function if IS_SHORT else check(function)


def content(size, seed):
    return random.Random(seed).randbytes(size)


def refused(code, call, **arguments):
    try:
        call(**arguments)
    except ClientError as error:
        assert error.response["Error"]["Code"] == code, error
        return error.response
    raise AssertionError(f"was expected to fail with {code}")


def _why_skipped(error):
    """
    An older boto3 does not know every parameter. A store that may lack operations says NotImplemented; from one that may not,
    that is a fault like any other.
    """
    if isinstance(error, ParamValidationError) and "Unknown parameter" in str(error):
        return f"boto3 {boto3.__version__} is too old for it"
    if (isinstance(error, ClientError) and error.response["Error"]["Code"] == "NotImplemented"
            and "COMPAT_MAY_LACK" in os.environ):
        return f"the store has no {error.operation_name}"
    return None


def run():
    for function in _checks:
        name = function.__name__.replace("_", " ")
        try:
            function()
            print(f"ok {name}", flush=True)
        except Exception as error:
            if why := _why_skipped(error):
                print(f"skip {name}: {why}", flush=True)
                continue
            print(f"not ok {name}", flush=True)
            for line in traceback.format_exc().strip().splitlines()[-8:]:
                print(f"    {line}", flush=True)
