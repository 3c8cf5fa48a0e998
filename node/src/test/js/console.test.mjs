// The logic of the admin console that needs no browser.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {isInFolder, selections} from '../../main/resources/page/cluster/deleted-selection.js';
import {addressList, inDomain, isSameAddress, sizeField} from '../../main/resources/page/cluster/input.js';

test('a name gets its domain, and an address or an empty field stays as it is', () => {
  assert.deepEqual([' ann ', 'ann@other.example', ''].map((typed) => inDomain(typed, 'a.example')), ['ann@a.example', 'ann@other.example', '']);
  assert.equal(inDomain('ann', ''), 'ann');
  assert.deepEqual(addressList('ann, bob@b.example;\n"c, d"@b.example ann@a.example', 'a.example'), ['ann@a.example', 'bob@b.example', '"c, d"@b.example']);
});

test('addresses are the same whatever their case, but not without their accents', () => {
  assert.ok(isSameAddress('ИВАН@a.example ', 'иван@A.example'));
  assert.ok(isSameAddress('Zoë@a.example', 'ZOE\u0308@a.example'));
  assert.ok(!isSameAddress('zoe@a.example', 'zoë@a.example'));
});

test('a size is shown exactly, and with its unit', () => {
  assert.deepEqual(['5000000000', '1500000000', '20000000', '5G', '512K', '50', '1234567', ''].map(sizeField),
    ['5 GB', '1.5 GB', '20 MB', '5 GiB', '512 KiB', '50 B', '1234567 B', '']);
});

test('a ticked folder stands for what was in or below it, and for nothing else', () => {
  const [work, below, workshop] = ['Work', 'Work/2026', 'Workshop'].map((folder) => ({id: '', folder}));
  const [inWork, inInbox] = [{id: '1', folder: 'Work'}, {id: '2', folder: 'INBOX'}];
  assert.deepEqual([work, below, workshop, inWork, inInbox].map((item) => isInFolder(item, [work, inInbox])), [false, true, false, true, false]);
  assert.deepEqual(selections([below, inWork, work]), [{folder: 'Work'}]);
  assert.deepEqual(selections([workshop, inWork]), [{folder: 'Workshop'}, {ids: ['1']}]);
  assert.deepEqual(selections([]), [{ids: []}]);
});
