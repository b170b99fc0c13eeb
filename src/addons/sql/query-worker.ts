/** The child process or thread that runs one query. */
import { serveChildTask } from '../../runtime/process/task-hosts.ts';
import { queryServer } from './evaluate.ts';

serveChildTask(queryServer());
