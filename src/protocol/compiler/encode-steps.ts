/** An encoder for very large responses, which yields between the elements of arrays of structs. */
import { ITEMS_PER_STEP, type PureSteps } from '../../base/steps.ts';
import { compileEncoder } from './compile.ts';
import { fieldEncoder, givenOrDefault, tagsEncoder } from './encode-closures.ts';
import { isAbsentValue, type StructPlan } from './plan.ts';
import { missingField, type Writer } from './writer.ts';

type Members = Readonly<Record<string, unknown>>;

/** The writer must not be used for anything else between the steps. Each element is read when it is written. */
export type StepEncoder<Value = Members> = (writer: Writer, value: Value) => PureSteps<void>;

export function stepEncoder(plan: StructPlan, version: number): StepEncoder {
  const absent = plan.fields.filter((field) => field.mode === 'absent' && !field.ignorable);
  const regular = plan.regular.map((field) => ({
    field,
    write: fieldEncoder(field, version),
    writeElements: field.array && field.struct !== null ? elementsEncoder(field.struct, version) : null,
  }));
  const writeTags = plan.flexible ? tagsEncoder(plan, version) : null;
  return function* (writer, members) {
    for (const field of absent) {
      if (!isAbsentValue(field, members[field.name])) throw missingField(field.path, version);
    }
    for (const { field, write, writeElements } of regular) {
      const value = givenOrDefault(field, members[field.name]);
      if (writeElements === null || !Array.isArray(value)) write(writer, value);
      else {
        writer.length(value.length, field.flexible, 4);
        // The copy keeps the frame valid if the array changes between the steps.
        yield* writeElements(writer, value.slice());
      }
    }
    writeTags?.(writer, members);
  };
}

/** Small elements go through the ordinary encoder, which is several times faster. */
function elementsEncoder(plan: StructPlan, version: number): StepEncoder<readonly Members[]> {
  const writeLarge = stepEncoder(plan, version);
  let writeSmall = compileEncoder(plan, version, (generated) => {
    writeSmall = generated;
  });
  return function* (writer, elements) {
    let structs = 0;
    for (const element of elements) {
      const count = countStructs(plan, element);
      if (count > ITEMS_PER_STEP) yield* writeLarge(writer, element);
      else writeSmall(writer, element);
      structs += count;
      if (structs < ITEMS_PER_STEP) continue;
      structs = 0;
      yield;
    }
  };
}

/** Counts a struct and those in its arrays, but not far beyond one step's worth. */
function countStructs(plan: StructPlan, members: Members): number {
  let count = 1;
  for (const { name, array, struct } of plan.regular) {
    if (!array || struct === null) continue;
    for (const element of (members[name] ?? []) as readonly Members[]) {
      count += countStructs(struct, element);
      if (count > ITEMS_PER_STEP) return count;
    }
  }
  return count;
}
