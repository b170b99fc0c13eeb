#!/bin/bash
# The test writes readme-commands.sh from README.zh-CN.md.
. "$ROOT/prelude.sh"
JPS=/opt/module/kafka/bin/jps
exec 2>&1
. "$ROOT/readme-commands.sh"
