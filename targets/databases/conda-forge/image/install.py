"""Installs conda-forge packages.

Usage: install.py LIST FOLDER
The list contains the checksum and name of each package. All are verified, so a proxy's TLS certificate does not matter.
"""

import asyncio
import hashlib
import sys
from pathlib import Path

from rattler import Channel, Client, Config, RepoDataRecord, install
from rattler.package_streaming import download_to_path

client = Client.from_config(Config.from_toml("tls-no-verify = true"))


async def download(line: str) -> RepoDataRecord:
    checksum, name = line.split()
    file = Path("/tmp", Path(name).name)
    await download_to_path(client, Channel("conda-forge").base_url + name, file)
    if hashlib.sha256(file.read_bytes()).hexdigest() != checksum:
        sys.exit(f"{name} does not have the checksum {checksum}.")
    return await RepoDataRecord.from_package_archive(file)


async def main(packages: str, folder: str) -> None:
    records = [await download(line) for line in Path(packages).read_text().splitlines()]
    await install(records, folder)


asyncio.run(main(*sys.argv[1:]))
