/** Checks the files that the executable unpacks: it restores deleted ones, and they include AWS's signer. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { AWS_SIGNER_PACKAGE } from '../../../src/runtime/net/aws-signer.ts';
import { inTemporaryDirectory, output } from './programs.ts';

/** Signs with the given credentials, so the SDK contacts nothing. */
const SIGN = `require('${AWS_SIGNER_PACKAGE}').generateAuthToken({ region: 'eu-west-1' }).then((signed) => console.log(signed.token))`;
const AWS_ENV = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret', AWS_EC2_METADATA_DISABLED: 'true' };

export function checkUnpacking(executable: string): void {
  inTemporaryDirectory((cache) => {
    const env = { ...process.env, XDG_CACHE_HOME: cache };
    const help = () => assert.match(output(executable, ['topics', '--help'], { env }), /--create/);
    // The first run unpacks the files, and the second records that they are complete.
    help();
    help();
    const [root = ''] = fs.globSync('kts/executable/*', { cwd: cache }).map((name) => path.join(cache, name));
    const files = () => fs.readdirSync(root, { recursive: true }).sort();
    const complete = files();

    // Like systemd-tmpfiles, this deletes files and then restores the times of their folder.
    const folder = path.join(root, 'dist', 'chunks');
    const { atime, mtime } = fs.statSync(folder);
    for (const name of fs.readdirSync(folder)) fs.rmSync(path.join(folder, name));
    fs.utimesSync(folder, atime, mtime);
    help();
    assert.deepEqual(files(), complete);
    help();
    fs.rmSync(path.join(root, 'node_modules'), { recursive: true });
    help();
    assert.deepEqual(files(), complete);
    console.log('passed: deleted files are restored');

    const token = output(process.execPath, ['-e', SIGN], {
      cwd: root,
      env: { ...AWS_ENV, HOME: cache, SYSTEMROOT: process.env['SYSTEMROOT'] },
    });
    assert.match(Buffer.from(token, 'base64url').toString(), /^https:\/\/kafka\.eu-west-1\..*X-Amz-Signature=/);
    console.log("passed: AWS's signer");
  });
}
