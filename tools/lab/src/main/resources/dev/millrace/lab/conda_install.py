"""Installs the conda-forge packages that a lock file lists, or prints such a file. It needs py-rattler.

  conda_install.py install LOCK FOLDER                 ends with 3 if a checksum differs; downloads stay beside this file
  conda_install.py lock NAME VERSION BUILD [OTHER...]  prints the package, others such as pgvector=0.8.1, and their libraries

A lock file has the format of sha256sum, with the path of each package in the channel.
"""
import asyncio
import os
import pathlib
import platform
import re
import sys

import rattler

CHANNEL = rattler.Channel("conda-forge").base_url
OLDEST_GLIBC = "2.28"
WRONG_CHECKSUM = 3


async def lock(name, version, build, *others):
    system = {"__unix": "0", "__linux": "4.18", "__glibc": OLDEST_GLIBC}
    records = await rattler.solve(
        ["conda-forge"],
        [f"{name} =={version} {build}", *others],
        virtual_packages=[
            rattler.GenericVirtualPackage(rattler.PackageName(part), rattler.Version(number), rattler.BuildString("0"))
            for part, number in system.items()
        ],
    )
    # A Java program runs on the lab's own JDK.
    if any(record.name.normalized == "openjdk" for record in records):
        records = [record for record in records if record.name.normalized == name]
    for record in sorted(records, key=lambda record: record.file_name):
        print(f"{record.sha256.hex()}  {record.subdir}/{record.file_name}", flush=True)


def locked_record(line):
    sha256, path = line.split()
    subdir, file_name = path.split("/")
    name, version, build = re.sub(r"\.(conda|tar\.bz2)$", "", file_name).rsplit("-", 2)
    package = rattler.PackageRecord(name, version, rattler.BuildString(build), 0, subdir, sha256=bytes.fromhex(sha256))
    return rattler.RepoDataRecord(package, file_name, CHANNEL + path, CHANNEL)


async def install(lock_file, folder):
    libc, version = platform.libc_ver()
    if libc != "glibc" or rattler.Version(version) < rattler.Version(OLDEST_GLIBC):
        raise OSError(f"its packages need glibc {OLDEST_GLIBC} or newer")
    records = [locked_record(line) for line in pathlib.Path(lock_file).read_text().splitlines()]
    await rattler.install(records, folder, cache_dir=pathlib.Path(__file__).parent / "packages", show_progress=False)


try:
    asyncio.run({"install": install, "lock": lock}[sys.argv[1]](*sys.argv[2:]))
    status = 0
except Exception as error:
    print(" ".join(str(error).split()), file=sys.stderr, flush=True)
    status = WRONG_CHECKSUM if "hash mismatch" in str(error) else 1
# The library's own threads may still run, so the status must not depend on how the interpreter shuts down.
os._exit(status)
