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
  {{- /*
    SPF, blocklists and login limits need the client's address, which the policy Cluster replaces unless a PROXY header
    carries it. With Local, some load balancers send that header to kube-proxy's health check, which refuses it.
    An installation that has proxies already keeps its policy, because they were listed for that one.
  */}}
  {{- $policy := empty .Values.service.proxies | ternary "Local" "Cluster" }}
  {{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (include "staffetta.name" .) | dig "data" "staffetta.conf" "" }}
  {{- if and .Values.service.proxies (contains "proxies = [\"" $installed) }}
  {{- $policy = lookup "v1" "Service" .Release.Namespace (include "staffetta.name" .) | dig "spec" "externalTrafficPolicy" $policy }}
  {{- end }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy | default $policy }}
  selector: {{- include "staffetta.selector" . | nindent 4 }}
  ports:
    {{- range $listener, $port := include "staffetta.listeners" . | fromYaml }}
    - {name: {{ $listener }}, port: {{ $port }}}
    {{- end }}
