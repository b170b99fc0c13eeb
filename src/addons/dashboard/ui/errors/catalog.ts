/**
 * Maps the server's English error texts to Chinese, as gettext does. In a key, `{}` is an interpolated value. In a
 * translation, `{1}` inserts the first value unchanged, and `{1t}` translates it too; never use that for a name.
 */
import { BALANCE_ERRORS } from './balance-errors.ts';
import { HTTP_ERRORS } from './http-errors.ts';
import { OTHER_ERRORS } from './other-errors.ts';

const ZOD_ERRORS = {
  'Invalid input': '输入不符合要求',
  'Invalid input: expected {}, received undefined': '缺少此项（{1}）',
  'Invalid input: expected {}, received {}': '应为 {1}，实际为 {2}',
  'Invalid option: expected one of {}': '必须是 {1} 之一',
  'Invalid base64-encoded string': '不是有效的 Base64',
  'Too small: expected {} to be {}': '必须 {2}',
  'Too big: expected {} to be {}': '必须 {2}',
  'Too small: expected {} to have {} characters': '字符数必须 {2}',
  'Too big: expected {} to have {} characters': '字符数必须 {2}',
  'Too small: expected {} to have {} items': '项数必须 {2}',
  'Too big: expected {} to have {} items': '项数必须 {2}',
  'Unrecognized key: {}': '未知字段 {1}',
};

export const CATALOG: Readonly<Record<string, string>> = {
  ...HTTP_ERRORS,
  ...OTHER_ERRORS,
  ...BALANCE_ERRORS,
  ...ZOD_ERRORS,
};
