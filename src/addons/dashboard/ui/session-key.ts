/** The half of a session that is not a cookie. Unlike a cookie, it is visible only to this scheme, host and port. */

const STORAGE_NAME = `kts-session-key ${new URL(document.baseURI).pathname}`;

export function sessionKey(): string {
  return localStorage.getItem(STORAGE_NAME) ?? '';
}

export function storeSessionKey(key: string): void {
  localStorage.setItem(STORAGE_NAME, key);
}

// Another tab has signed in or out, so this tab's roles and data may be those of another user.
addEventListener('storage', ({ key }) => {
  if (key === STORAGE_NAME) location.reload();
});
