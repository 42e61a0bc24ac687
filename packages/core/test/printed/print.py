"""Prints errors, headers and settings as Python does by default. See README.md."""

import argparse
import collections
import configparser
import dataclasses
import http.client
import http.cookies
import io
import json
import os
import pprint
import subprocess
import types
import urllib.parse
import urllib.request
import xml.etree.ElementTree as xml

SECRET = "Zq8xV2mKp4R7Lw"


@dataclasses.dataclass
class Settings:
    user: str
    password: str | bytes | None
    port: int = 5432


def catch_error(action):
    try:
        action()
    except Exception as error:
        return f"{type(error).__name__}: {error}"
    raise AssertionError("The action did not fail.")


settings = {"host": "db.example", "user": "app", "password": SECRET}
head = f"Accept: */*\nX-Api-Key: {SECRET}\nCookie: theme=dark; sid={SECRET}\n\n"
headers = http.client.parse_headers(io.BytesIO(head.encode()))
request = urllib.request.Request("https://api.example/", headers={"Authorization": f"Token {SECRET}"})
parser = argparse.ArgumentParser()
parser.add_argument("--db-pass")
ini = configparser.ConfigParser()
ini["default"] = {"region": "eu-west-1", "aws_secret_access_key": SECRET}
ini_text = io.StringIO()
ini.write(ini_text)
login = xml.Element("Login", user="app", apiKey=SECRET)
xml.SubElement(login, "Password").text = SECRET
password = SECRET

for text in [
    settings,
    {"password": SECRET.encode()},
    {b"password": bytearray(SECRET.encode())},
    {"password": f"it's {SECRET}"},
    {"password": f"it's \"{SECRET}\""},
    {"credentials": ("app", SECRET)},
    {"auth": ("app", SECRET)},
    Settings("app", SECRET),
    Settings("app", SECRET.encode()),
    collections.namedtuple("Login", "user passwd")("app", SECRET),
    collections.OrderedDict(settings),
    types.SimpleNamespace(client_id="shop", client_secret=SECRET),
    parser.parse_args(["--db-pass", SECRET]),
    pprint.pformat({"SECRET_KEY": f"some long words before {SECRET} and after it", "DEBUG": False}, width=40),
    json.dumps(settings),
    repr(json.dumps(settings).encode()),
    repr(repr(repr(settings))),
    RuntimeError(401, json.dumps({"body": json.dumps(settings)})),
    f"{password=}",
    str(headers).strip(),
    headers.items(),
    [(name.lower().encode(), value.encode()) for name, value in headers.items()],
    head.replace("\n", "\r\n").encode(),
    request.header_items(),
    http.cookies.SimpleCookie({"sid": SECRET}),
    repr(http.cookies.SimpleCookie({"sessionid": SECRET})),
    urllib.parse.urlsplit(f"postgres://app:{SECRET}@db.example:5432/shop"),
    urllib.parse.parse_qs(f"user=app&password={SECRET}"),
    urllib.parse.urlencode({"user": "app", "refresh_token": SECRET}),
    ini_text.getvalue().strip(),
    xml.tostring(login),
    catch_error(lambda: subprocess.run(["false", "--password", SECRET, "shop"], check=True)),
    catch_error(lambda: subprocess.run(f"PGPASSWORD={SECRET} false", shell=True, check=True)),
    catch_error(lambda: http.client.HTTPConnection(f"app:{SECRET}@db example:80")),
]:
    print(f"--- secret\n{text}")

for text in [
    catch_error(lambda: os.environ["STRIPE_API_KEY"]),
    catch_error(lambda: Settings("app")),
    catch_error(lambda: Settings("app", None).token),
    catch_error(lambda: Settings("app", None, api_key=None)),
    catch_error(lambda: open("/run/secrets/db_password")),
    catch_error(lambda: ini.get("default", "password")),
    catch_error(lambda: json.loads('{"token": }')),
    catch_error(lambda: subprocess.run(["false", "--password-stdin", "--token-file", "shop.txt"], check=True)),
    Settings("app", None),
    {"prompt_tokens": 812, "total_tokens": 1024, "max_tokens": 200000},
    {"loc": ("body", "password"), "msg": "Field required"},
    {"required": ["password", "email"]},
]:
    print(f"--- harmless\n{text}")
