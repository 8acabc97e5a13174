"""A switch in the rig's own namespace, where the clients run, with a cable to each server."""

from pathlib import Path

from sandbox import run
from sites import Site

# All addresses are from the block that RFC 5737 reserves for examples.
CLIENT_ADDRESS = "192.0.2.1"
FIRST_SERVER_HOST = 11


def connect_servers(servers: list[Site]) -> dict[Site, str]:
    """Builds the network, and returns the address of each server."""
    run("ip", "link", "add", "name", "switch", "up", "type", "bridge")
    run("ip", "address", "add", f"{CLIENT_ADDRESS}/24", "dev", "switch")
    name_host(CLIENT_ADDRESS, "client")
    addresses = {site: f"192.0.2.{host}" for host, site in enumerate(servers, FIRST_SERVER_HOST)}
    for site, address in addresses.items():
        connect(site, address)
        with (site.spool / "etc/hosts.hfaxd").open("a") as clients:
            clients.write(f"{CLIENT_ADDRESS}\n")
    return addresses


def name_host(address: str, name: str) -> None:
    """Adds a name to /etc/hosts, because hfaxd looks up both ends of each connection."""
    with Path("/etc/hosts").open("a") as hosts:
        hosts.write(f"{address} {name}\n")


def connect(site: Site, address: str) -> None:
    """Creates the site's namespace. Its port on the switch has the site's name."""
    run("ip", "netns", "add", site.name)
    cable = ["type", "veth", "peer", "name", "eth0", "netns", site.name]
    run("ip", "link", "add", "name", site.name, *cable)
    run("ip", "link", "set", "dev", site.name, "master", "switch", "up")
    run(*site.command("ip", "address", "add", f"{address}/24", "dev", "eth0"))
    for interface in "lo", "eth0":
        run(*site.command("ip", "link", "set", "dev", interface, "up"))
