apiVersion: v1
kind: Service
metadata:
  name: {{ include "staffetta.name" . }}-nodes
  labels: {{- include "staffetta.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # No node is ready before it has found the others by name.
  publishNotReadyAddresses: true
  selector: {{- include "staffetta.selector" . | nindent 4 }}
  ports:
    - {name: actors, port: 10071}
    - {name: raft, port: 10072}
    - {name: admin, port: 10083}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "staffetta.name" . }}
  labels: {{- include "staffetta.labels" . | nindent 4 }}
  annotations: {{- toYaml .Values.service.annotations | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy | default "Local" }}
  selector: {{- include "staffetta.selector" . | nindent 4 }}
  ports:
    {{- range $listener, $port := include "staffetta.listeners" . | fromYaml }}
    - {name: {{ $listener }}, port: {{ $port }}}
    {{- end }}
