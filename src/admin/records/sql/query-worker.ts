/** The child process that runs one query. */
import { serveChildTask } from '../../../runtime/process/child-task.ts';
import { evaluate } from './evaluate.ts';

serveChildTask(evaluate);
