"""Reads one case per line as JSON, and prints whether the jsonschema package accepts its record."""

import json
import sys

from jsonschema import Draft7Validator

for line in sys.stdin:
    case = json.loads(line)
    print(json.dumps(Draft7Validator(json.loads(case["schema"])).is_valid(json.loads(case["record"]))))
