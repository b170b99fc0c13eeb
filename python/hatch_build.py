"""Adds the kts executable to the wheel as a script, and tags the wheel with the executable's platform."""

import os

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class ExecutableHook(BuildHookInterface):
    def initialize(self, version, build_data):
        executable = os.environ.get("KTS_EXECUTABLE")
        if executable is None:
            raise RuntimeError("build this wheel with: npm run build:executable -- --wheel")
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-{os.environ['KTS_WHEEL_TAG']}"
        build_data["shared_scripts"] = {executable: os.path.basename(executable)}
        build_data["extra_metadata"] = {
            os.path.join(os.path.dirname(executable), name): name for name in ("LICENSE", "THIRD-PARTY-NOTICES")
        }
