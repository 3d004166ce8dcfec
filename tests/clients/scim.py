"""Runs all checks of scim2-tester against a server: scim.py URL TOKEN."""

import sys

from httpx2 import Client
from scim2_client.engines.httpx2 import SyncSCIMClient
from scim2_tester import check_server

url, token = sys.argv[1:]
results = check_server(SyncSCIMClient(Client(base_url=url, headers={"Authorization": f"Bearer {token}"})))
faults = [result for result in results if result.status.name in ("ERROR", "CRITICAL", "DEVIATION")]
for result in results:
    if result.status.name != "SUCCESS":
        print(result.status.name, result.title, result.reason)
print(f"{len(results)} checks, {len(faults)} faults")
sys.exit(bool(faults))
