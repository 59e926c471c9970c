import { call } from '../client/gateway.js';
import { commandLine } from '../components/clipboard.js';
import { code, div, dl, fragment, p, strong } from '../components/elements.js';
import { card, pageHeader, stat, statusDot } from '../components/layout.js';
import { emptyState, notice, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { amount, formatBytes, formatDate, formatSeconds, plural } from '../data/format.js';
import { useQuery } from '../state/query.js';

export function BackupsPage() {
  const query = useQuery(() => call('inspect/backups', {}), [], 15_000);
  return fragment(
    pageHeader('Backups', 'The continuous backup, and the moments that it can restore.'),
    whenLoaded(query, (backups) => (backups.url ? backupDetails(backups) : backupSetup())),
  );
}

function backupSetup() {
  return div(
    'card',
    emptyState(
      'backup',
      'This member keeps no backup',
      'Start all members with this flag for a backup that can restore any revision.',
      commandLine('--backup-url s3://BUCKET/PREFIX'),
      p('muted', 'Or save a single snapshot:'),
      commandLine('etcdctl snapshot save backup.db'),
    ),
  );
}

/** @param {Api.Backups} backups */
function backupDetails({
  url = '',
  is_encrypted: isEncrypted,
  lag_nanos: lag,
  stored_bytes: stored,
  spans = [],
  snapshots = [],
  error,
}) {
  const source = `'${url.replaceAll("'", "'\\''")}'${isEncrypted ? ' --key-file KEY_FILE' : ''}`;
  const newest = spans[0];
  return fragment(
    error && notice('critical', strong('', 'The backup store could not be listed. '), error),
    dl(
      'stats',
      stat('Lag', formatSeconds(amount(lag) / 1e9), 'Since it last had all writes'),
      stat('Latest revision', newest?.last_revision ?? '–', newest && formatDate(newest.last_millis)),
      stat(
        'Stored',
        error ? '–' : formatBytes(stored),
        !error && `${plural(snapshots.length, 'snapshot')} and the log`,
      ),
      stat(
        'Encryption',
        isEncrypted ? statusDot('good', 'On') : statusDot('neutral', 'Off'),
        'Set by --backup-key-file',
      ),
    ),
    !error &&
      card(
        { title: 'Restorable periods', aside: code('clip', url) },
        newest
          ? dataTable(spans, [
              { title: 'From', cell: (period) => formatDate(period.first_millis) },
              { title: 'To', kind: 'wide', cell: (period) => formatDate(period.last_millis) },
              {
                title: 'Revisions',
                kind: 'number',
                cell: (period) => `${period.first_revision ?? '0'} – ${period.last_revision ?? '0'}`,
              },
            ])
          : emptyState('clock', 'Nothing to restore yet', 'The leader has not finished its first snapshot.'),
        spans.length > 1 && p('card-note', 'The moments between these periods cannot be restored.'),
      ),
    card(
      { title: 'Commands' },
      div(
        'card-body stack',
        div('', 'Check every object of the backup', commandLine(`etcdutl backup verify ${source}`)),
        div('', 'Save the latest moment as a snapshot file', commandLine(`etcdutl backup export ${source} backup.db`)),
      ),
    ),
    snapshots.length > 0 &&
      card(
        { title: 'Snapshots' },
        dataTable(snapshots, [
          { title: 'Taken', kind: 'wide', cell: (snapshot) => formatDate(snapshot.time_millis) },
          { title: 'Revision', kind: 'number', cell: (snapshot) => snapshot.revision },
          { title: 'Size', kind: 'number', cell: (snapshot) => formatBytes(snapshot.bytes) },
        ]),
      ),
  );
}
