/**
 * Maps the server's English error texts to Chinese, as gettext does. In a key, `{}` is an interpolated value. In a
 * translation, `{1}` inserts the first value unchanged, and `{1t}` translates it too; never use that for a name.
 */
import { BALANCE_ERRORS } from './balance-errors.ts';
import { HTTP_ERRORS } from './http-errors.ts';
import { OTHER_ERRORS } from './other-errors.ts';

/** The rules that a field of a request can break. */
const INPUT_PROBLEMS = {
  'is required': '必须填写',
  'must not be empty': '不能为空',
  'has an invalid format': '格式不正确',
  'choose one': '请选择一项',
  'must be a complete date and time': '必须是完整的日期和时间',
  'must be a number': '必须是数字',
  'must be an integer': '必须是整数',
  'must be an integer up to {}': '必须是不超过 {1} 的整数',
  'must be a string': '必须是文本',
  'must be a boolean': '必须是 true 或 false',
  'must be a list': '必须是列表',
  'must be an object': '必须是对象',
  'must be one of {}': '必须是 {1} 之一',
  'must be {} or greater': '不能小于 {1}',
  'must be greater than {}': '必须大于 {1}',
  'must be at most {}': '不能大于 {1}',
  'must have at least {} characters': '至少需要 {1} 个字符',
  'must have at most {} characters': '最多 {1} 个字符',
  'must have at least {} items': '至少需要 {1} 项',
  'must have at most {} items': '最多 {1} 项',
  "has no option '{}'; {}": '未知字段“{1}”',
};

export const CATALOG: Readonly<Record<string, string>> = {
  ...HTTP_ERRORS,
  ...OTHER_ERRORS,
  ...BALANCE_ERRORS,
  ...INPUT_PROBLEMS,
};
