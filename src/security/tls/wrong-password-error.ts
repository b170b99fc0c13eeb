/** The password does not decrypt a key store or a key in it. */
export class WrongPasswordError extends Error {
  override readonly name = 'WrongPasswordError';
  readonly what: 'store' | 'key';

  constructor(what: 'store' | 'key' = 'store') {
    super();
    this.what = what;
  }
}
