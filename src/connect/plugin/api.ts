/** The values that a plugin imports from `kts/connect`. The worker provides its own, so that both share these classes. */
export { decimalPlainText, parseDecimal } from '../data/decimal.ts';
export { fieldValue, structOf } from '../data/fields.ts';
export { decimalSchema, OPTIONAL, REQUIRED, structSchema } from '../data/schema-builders.ts';
export { Decimal, Struct } from '../data/value.ts';
export { getBoolean, getList, getNumber, getString } from './config.ts';
export { RetriableError } from './plugin.ts';
