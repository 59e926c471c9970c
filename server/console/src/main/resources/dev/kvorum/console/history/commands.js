import { call } from '../client/gateway.js';
import { commandLine } from '../components/clipboard.js';
import { fragment } from '../components/elements.js';
import { notice, skeleton } from '../components/states.js';
import { encodeUtf8, shellWord } from '../data/bytes.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';

/** @import { Revert } from './revert-plan.js' */

/**
 * The last words of a command. After `--`, a prefix that begins with a hyphen is not read as a flag.
 * @param {Bytes} prefix
 */
function prefixWords(prefix) {
  return `${prefix.startsWith('-') ? '-- ' : ''}${shellWord(prefix)}`;
}

/**
 * @param {Revert} revert
 * @param {string} [flags]
 */
export function revertCommand({ prefix, to, through = 'now' }, flags = '') {
  return `etcdctl revert --to ${to} --through ${through} ${flags}${prefixWords(prefix)}`;
}

/**
 * @param {Bytes} prefix
 * @param {Api.Int64} to
 * @param {string} flags
 */
export function historyCommand(prefix, to, flags) {
  return `etcdctl history --prefix --to ${to} ${flags}${prefixWords(prefix)}`;
}

/**
 * Says that the history is compacted, and gives a command that reads it from the continuous backup.
 * @param {{ command: (flags: string) => string }} props
 */
export function BackupCommand({ command }) {
  const { isRoot } = useAccess();
  const { data, error } = useQuery(async () => (isRoot ? call('inspect/backups', {}) : null), []);
  if (data === undefined && !error) {
    return skeleton();
  }
  if (data && !data.url) {
    return notice('neutral', t('A compaction has removed the earlier values, and this member keeps no backup.'));
  }
  const url = data?.url ? shellWord(encodeUtf8(data.url)) : 'BACKUP_URL';
  return notice(
    'neutral',
    data
      ? t('A compaction has removed the earlier values. This command reads them from the backup:')
      : t('A compaction has removed the earlier values. If the cluster has a backup, this command reads them:'),
    commandLine(command(`--backup-url ${url} ${data?.is_encrypted ? '--backup-key-file KEY_FILE ' : ''}`)),
  );
}

/** @param {string} command does what is too large for the console */
export function tooManyKeys(command) {
  return fragment(
    notice('warning', t('This affects too many keys for the console. Use this command:')),
    commandLine(command),
  );
}
