"""Shares a folder with Roundcube's acl plugin, uses it as the other user, and revokes the grant.

roundcube_acl.py DIRECTORY IMAP-PORT WEB-PORT OWNER READER PASSWORD FOLDER
"""
import sys

from roundcube import Browser, serve

directory, imap, web, owner_address, reader_address, password, folder = sys.argv[1:]
shared = f'Other Users/{owner_address}/{folder}'
with serve(directory, imap, web, ['acl']):
    owner = Browser(imap, web, owner_address, password)
    grant = {'_mbox': folder, '_user': reader_address}
    owner.remote(grant | {'_act': 'save', '_acl': 'lrswite'}, task='settings', action='plugin.acl')
    print('listed in the sharing tab:',
          reader_address in owner.ask({}, task='settings', action='edit-folder', mbox=folder, framed=1))

    reader = Browser(imap, web, reader_address, password)
    reader.remote({'_mbox': shared}, task='settings', action='subscribe')
    print('shown after subscribing:', owner_address in reader.ask({}, task='mail'))
    print('subjects:', reader.subjects(shared))
    reader.remote({'_uid': 1, '_flag': 'flagged', '_mbox': shared}, task='mail', action='mark')
    reader.remote({'_uid': 1, '_mbox': shared, '_target_mbox': 'INBOX'}, task='mail', action='move')

    owner.remote(grant | {'_act': 'delete'}, task='settings', action='plugin.acl')
    print('shown after revoking:', owner_address in reader.ask({}, task='mail', mbox='INBOX'))
