"""Prints the list of packages that image/install.py installs: the requested packages and their dependencies.

    pip install py-rattler
    python3 list-packages.py 'mongodb 8.0.*' >image/mongodb-8.0.sha256
"""

import asyncio
import sys

from rattler import VirtualPackage, solve

found = asyncio.run(solve(["conda-forge"], sys.argv[1:], virtual_packages=VirtualPackage.detect()))
for one in sorted(found, key=lambda one: one.file_name):
    print(f"{one.sha256.hex()}  {one.subdir}/{one.file_name}")
