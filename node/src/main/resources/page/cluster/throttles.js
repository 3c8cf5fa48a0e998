import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask} from './api.js';
import {commandButton, word} from './command.js';
import {localTime} from './format.js';
import {withQuery} from './paging.js';
import {plainTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/pools.js';

export async function loadThrottles() {
  change({throttles: await ask('GET /v1/throttles')});
}

/** What limits the mail to each provider now. */
export function throttlesView() {
  if (!state.throttles) {
    return '';
  }
  const {throttles, warmUps, unreachable} = /** @type {Api.ThrottleStatus} */ (state.throttles);
  return html`
    ${warmUps.length ? html`<section class="card"><h2>${t('warmUp')}</h2>
      ${plainTable('report', [common('address'), t('provider'), t('day'), t('sentToday')], warmUps.map(warmUpRow))}</section>` : ''}
    <section class="card"><h2>${t('throttles')}</h2>
      ${unreachable.length ? html`<p class="wrong">${t('noAnswer', unreachable.join(', '))}</p>` : ''}
      ${plainTable('report', [t('provider'), common('from'), t('limit'), common('until'), t('reply'), common('actions')], throttles.map(throttleRow)) || html`<p class="soft">${common('none')}</p>`}
    </section>`;
}

function warmUpRow(/** @type {Api.WarmUpVolume} */ {address, provider, day, sent, limit}) {
  return [address, provider, day, html`<span class=${sent >= limit ? 'wrong' : ''}>${common('partOf', sent, limit)}</span>`];
}

function throttleRow(/** @type {Api.ActiveThrottle} */ throttle) {
  return [
    throttle.provider,
    throttle.senderDomain ?? throttle.address ?? throttle.node,
    throttle.pausedUntil ? t('pausedUntil', localTime(throttle.pausedUntil)) : t('perMinute', throttle.messagesPerMinute),
    localTime(throttle.until),
    throttle.reply,
    commandButton(lift(throttle)),
  ];
}

/** @returns {import('./command.js').Command} */
function lift(/** @type {Api.ActiveThrottle} */ {provider, address, senderDomain}) {
  const selection = {provider, address: address ?? '', domain: senderDomain ?? ''};
  return {
    title: provider,
    button: t('lift'),
    text: t('liftText'),
    line: () => `staffetta throttle clear${Object.entries(selection).map(([name, value]) => value && ` --${name} ${word(value)}`).join('')}`,
    run: () => ask(withQuery('DELETE /v1/throttles', selection)),
  };
}
