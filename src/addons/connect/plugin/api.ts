/** The values that a plugin imports from `kts/connect`. The worker provides its own, so that both share these classes. */
import { decimalPlainText, parseDecimal } from '../data/decimal.ts';
import { fieldValue, structOf } from '../data/fields.ts';
import { decimalSchema, OPTIONAL, REQUIRED, structSchema } from '../data/schema-builders.ts';
import { Decimal, Struct } from '../data/value.ts';
import { getBoolean, getList, getNumber, getString } from './config.ts';
import { RetriableError } from './plugin.ts';

export const PLUGIN_API: object = {
  Decimal,
  OPTIONAL,
  REQUIRED,
  RetriableError,
  Struct,
  decimalPlainText,
  decimalSchema,
  fieldValue,
  getBoolean,
  getList,
  getNumber,
  getString,
  parseDecimal,
  structOf,
  structSchema,
};
