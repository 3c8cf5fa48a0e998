import {duration} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask, isHttps} from './api.js';
import {parse} from './metrics.js';

const MAX_AGE_MILLIS = 60_000;

/** Reads the backup gauges, which only the admin port serves. */
export async function loadBackup() {
  if (!isHttps && Date.now() - (state.backup?.readAt ?? 0) > MAX_AGE_MILLIS) {
    const samples = parse(await ask('GET /metrics'));
    const seconds = (/** @type {string} */ name) => samples.find((each) => each.name === `staffetta_backup_${name}_seconds`)?.value ?? 0;
    change({backup: {readAt: Date.now(), last: seconds('last_success_timestamp'), interval: seconds('interval')}});
  }
}

/** When the last complete backup began, and whether the schedule is being met. */
export function backupView() {
  if (!state.backup) {
    return '';
  }
  const {last, interval} = state.backup;
  const age = Math.max(0, Date.now() / 1000 - last);
  return html`<p class="backup ${interval && age > 2 * interval ? 'wrong' : 'soft'}">
    ${last ? `The last complete backup began ${duration(age)} ago.` : 'There is no complete backup yet.'}
    ${interval ? `Backups are scheduled every ${duration(interval)}.` : 'No backups are scheduled.'}</p>`;
}
