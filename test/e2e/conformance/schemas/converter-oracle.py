"""Decodes a converter's payload with Python's libraries and encodes it again. See connect-registry.test.ts."""

import base64
import io
import json
import os
import sys
import tempfile
from importlib import resources

import fastavro
import jsonschema
from confluent_kafka.schema_registry.common.protobuf import protobuf_to_decimal
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from grpc_tools import protoc

CONFLUENT_FILES = {
    "confluent/meta.proto": """syntax = "proto3"; package confluent; import "google/protobuf/descriptor.proto";
        message Meta { map<string, string> params = 2; }
        extend google.protobuf.FieldOptions { Meta field_meta = 1088; }""",
    "confluent/type/decimal.proto": """syntax = "proto3"; package confluent.type;
        message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }""",
}


def avro(text, payload):
    schema = fastavro.parse_schema(json.loads(text))
    event = fastavro.schemaless_reader(io.BytesIO(payload), schema)
    output = io.BytesIO()
    fastavro.schemaless_writer(output, schema, event)
    row = event["after"]
    return output.getvalue(), [row["price"], row["day"], row["time"], row["at"].isoformat()]


def json_schema(text, payload):
    event = json.loads(payload)
    jsonschema.Draft7Validator.check_schema(json.loads(text))
    jsonschema.Draft7Validator(json.loads(text)).validate(event)
    return json.dumps(event).encode(), []


def envelope_class(text):
    # As in Confluent's converter, the file uses the option confluent.field_meta without importing it.
    files = {**CONFLUENT_FILES, "event.proto": text.replace("\nmessage ", '\nimport "confluent/meta.proto";\nmessage ', 1)}
    with tempfile.TemporaryDirectory() as folder:
        os.makedirs(os.path.join(folder, "confluent", "type"))
        for name, content in files.items():
            with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
                file.write(content)
        output = os.path.join(folder, "set")
        tools = resources.files("grpc_tools")
        includes = [f"-I{folder}", f"-I{tools / '_proto'}", f"-I{tools.parent}"]
        if protoc.main(["protoc", *includes, "--include_imports", f"-o{output}", "event.proto"]) != 0:
            raise ValueError(f"protoc rejects {text}")
        pool = descriptor_pool.DescriptorPool()
        with open(output, "rb") as file:
            for each in descriptor_pb2.FileDescriptorSet.FromString(file.read()).file:
                pool.Add(each)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("db.public.t.Envelope"))


def protobuf(text, payload):
    event = envelope_class(text).FromString(payload)
    event.DiscardUnknownFields()
    row = event.after
    day = f"{row.day.year}-{row.day.month}-{row.day.day}"
    time = f"{row.time.hours}:{row.time.minutes}:{row.time.seconds}.{row.time.nanos // 1000}"
    return event.SerializeToString(), [protobuf_to_decimal(row.price), day, time, f"{row.at.ToDatetime().isoformat()}+00:00"]


for line in sys.stdin:
    case = json.loads(line)
    decode = {"Avro": avro, "JsonSchema": json_schema, "Protobuf": protobuf}[case["name"]]
    payload, logical = decode(case["schema"], base64.b64decode(case["payload"]))
    print(json.dumps({"payload": base64.b64encode(payload).decode(), "logical": [str(each) for each in logical]}))
