import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton, selected} from './command.js';
import {number} from './format.js';
import {cardView, factsView} from './layout.js';
import {loadPage, pageData} from './page-data.js';
import {t as common} from './texts/common.js';
import {t} from './texts/deliverability.js';

const MODES = /** @type {const} */ (['off', 'warn', 'hold']);
const COUNTS = /** @type {const} */ (['recipients', 'delivered', 'unknownUsers', 'policyBounces', 'complaints', 'scannedAsSpam']);

export async function loadAbuse() {
  if (selected() || state.caller.operator) {
    await loadPage({abuse: selected() ? `GET /v1/domains/${part(selected())}/sending` : 'GET /v1/abuse/mode'});
  }
}

/** The cluster's mode of abuse detection, or one domain's mode and counts. */
export function abuseView() {
  if (!pageData().abuse) {
    return '';
  }
  const {last24Hours, finding} = pageData().abuse;
  const mode = pageData().abuse.mode ?? '';
  return cardView({name: 'abuse', title: t('abuse'), actions: selected() ? '' : commandButton(setMode(mode))},
    finding ? html`<p class="wrong"><bdi>${finding}</bdi></p>` : '',
    factsView([[t('mode'), t.or(`mode.${mode}`, mode)], ...(last24Hours ? COUNTS.map((name) => [t(`count.${name}`), number(last24Hours[name])]) : [])]));
}

/** @returns {import('./command.js').Command} */
const setMode = (/** @type {string} */ current) => ({
  title: t('abuse'),
  button: common('edit'),
  confirm: common('save'),
  fields: [{name: 'mode', label: t('mode'), value: current, options: MODES.map((mode) => [mode, t(`mode.${mode}`)])}],
  line: ({mode}) => `staffetta abuse mode ${mode}`,
  run: ({mode}) => ask('PUT /v1/abuse/mode', {mode}),
});
