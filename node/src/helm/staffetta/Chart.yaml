apiVersion: v2
name: staffetta
description: A replicated mail cluster with SMTP, IMAP, POP3, JMAP and webmail
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.30.0-0"
