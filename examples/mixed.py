"""Runs two versions of a node in one cluster, to test a rolling upgrade.

    faxsim check --node "mine=python3 mixed.py old.py new.py"

Each start of a server with the old version may be an upgrade, which keeps the server's state. That
is a random choice, so `check` tries every mix of versions. The nodes' own properties are left out,
because neither version need understand the state of the other.
"""

import json
import subprocess
import sys
from typing import Any

Json = dict[str, Any]

# faxsim applies these keys of a declaration to all servers alike.
SHARED_KEYS = ("spooler", "max_faxes", "copies", "protects_callers")


class Version:
    """One version of the node, in a process of its own."""

    def __init__(self, script: str, hello: Json) -> None:
        self.process = subprocess.Popen(
            [sys.executable, script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self.declaration = self.ask(hello)
        self.defaults: Json = self.declaration.get("settings", {})

    def ask(self, request: Json) -> Json:
        assert self.process.stdin and self.process.stdout
        print(json.dumps(request), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        if not line:
            # The version has printed its own traceback.
            sys.exit(self.process.wait() or 1)
        reply: Json = json.loads(line)
        return reply

    def wants(self, input_type: str) -> bool:
        inputs = self.declaration.get("inputs")
        return inputs is None or input_type in inputs


def declare(old: Version, new: Version) -> Json:
    """Returns the declaration of the mixed cluster."""
    for key in SHARED_KEYS:
        if old.declaration.get(key) != new.declaration.get(key):
            sys.exit(f"both versions must declare the same `{key}`")
    declaration: Json = new.declaration | {"invariants": [], "eventually": [], "sometimes": []}
    holdings = {} if declaration.get("spooler") else {"jobs": 0, "waiting": 0}
    declaration["state"] = {"upgraded": False, "node": old.declaration.get("state"), "holdings": holdings}
    declaration["settings"] = old.defaults | new.defaults
    for key in ("messages", "timers"):
        declaration[key] = sorted({*old.declaration.get(key, []), *new.declaration.get(key, [])})
    old_inputs = old.declaration.get("inputs")
    new_inputs = declaration.pop("inputs", None)
    if old_inputs is not None and new_inputs is not None:
        declaration["inputs"] = sorted({"start", *old_inputs, *new_inputs})
    return declaration


def step(request: Json, old: Version, new: Version) -> Json:
    """Passes one input to the version that the server runs."""
    state = request["state"]
    input_type = request["input"]["type"]
    if input_type == "start" and not state["upgraded"]:
        if not request["choices"]:
            return {"choose": 2}
        state["upgraded"] = request["choices"].pop(0) == 1
    version = new if state["upgraded"] else old
    if not version.wants(input_type):
        return {"state": state, "outputs": [], **state["holdings"]}

    # A version keeps its own defaults, unless the scenario has changed a setting.
    defaults = old.defaults | new.defaults
    changed = {key: value for key, value in request["settings"].items() if value != defaults[key]}
    reply = version.ask(request | {"state": state["node"], "settings": version.defaults | changed})
    if "choose" in reply:
        return reply
    state["node"] = reply["state"]
    # Without the spooler, every reply must say which faxes the server holds.
    state["holdings"] = {key: value for key, value in reply.items() if key not in ("id", "state", "outputs")}
    return reply | {"state": state}


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit("usage: mixed.py OLD.py NEW.py")
    hello = json.loads(sys.stdin.readline())
    old = Version(sys.argv[1], hello)
    new = Version(sys.argv[2], hello)
    print(json.dumps(declare(old, new)), flush=True)
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], **step(request, old, new)}), flush=True)


if __name__ == "__main__":
    main()
