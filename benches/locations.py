"""Prints a site of N locations behind one load balancer, each with two servers and a trunk: locations.py N."""

import sys

# The faxes an hour of one location at the peak, and the share of that in each stage.
SOURCES = [("sent", "", 75), ("received", 'from = "remote"\n', 110)]
STAGES = [("09:00", 0.8), ("10:00", 1.0), ("11:00", 0.67)]


def location(name: str) -> str:
    return f"""
lans.{name}-lan.rate = "1 Gbit/s"
bridges.{name}-link = {{ joins = ["{name}-lan", "campus"], rate = "1 Gbit/s" }}
servers.{name} = {{ count = 2, lan = "{name}-lan", lines = 10, disk = "20 GiB", imaging-rate = "400 Mbit/s", \
turnaround-before-dial = "10.5 s", turnaround-after-receiving = "14.6 s" }}
trunks.{name}-sip = {{ channels = 16, servers = ["{name}"], transport = "t38" }}
failure-domains.{name}-power.parts = ["{name}", "{name}-sip", "{name}-lan"]
clients.{name}-pc = {{ count = 2, lan = "campus", server = "{name}", number = "main" }}"""


def main(count: int) -> None:
    names = [f"site-{chr(ord('a') + index // 26)}{chr(ord('a') + index % 26)}" for index in range(count)]
    print(f"""title = "{count} locations"
policy = "conventional"
failover = true
start = "Mon 09:00"
length = "4 h"
setup-time = "10 s"
assume-redundant = ["campus"]
lans.campus.rate = "1 Gbit/s"
facsimiles.remote = {{ lines = 10000, modem = "14400 V.17", ecm = true, coding = "MMR", busy = 0.05 }}
documents.letter = {{ pages = ["itu1", "itu4", "itu5"], resolution = "fine", count = {{ geometric = 4 }} }}
load-balancers.main = {{ servers = {names}, routing = "round-robin", health-check-delay = "10 s" }}""")
    for name in names:
        print(location(name))
    for name, origin, rate in SOURCES:
        stages = ", ".join(f'{{ at = "{at}", rate = "{round(rate * count * share)} /h" }}' for at, share in STAGES)
        print(f'\n[[traffic]]\nname = "{name}"\n{origin}stages = [{stages}]')


if __name__ == "__main__":
    main(int(sys.argv[1]))
