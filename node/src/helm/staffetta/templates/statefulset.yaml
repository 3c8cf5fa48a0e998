{{- $name := include "staffetta.name" . }}
{{- /* Kubernetes would stop the last pod for an update although another is down. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and (eq $.Values.updateStrategy "RollingUpdate") (lt (int .status.readyReplicas) (int .spec.replicas)) }}
{{- fail "a pod is not ready, so a rolling update could cost a quorum; wait, or set updateStrategy=OnDelete and run rolling-update" }}
{{- end }}
{{- end }}
{{- /* With --reuse-values, an installation from an earlier chart lacks this value. */}}
{{- $preStop := .Values.preStopSeconds | default 35 | int }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "staffetta.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  # No pod is ready without a quorum, so they cannot start in order.
  podManagementPolicy: Parallel
  updateStrategy: {type: {{ .Values.updateStrategy }}}
  selector:
    matchLabels: {{- include "staffetta.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "staffetta.labels" . | nindent 8 }}
      annotations:
        checksum/settings: {{ index (include (print .Template.BasePath "/configmap.yaml") . | fromYaml) "data" "staffetta.conf" | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add $preStop 55 }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
        sysctls:
          - {name: net.ipv4.ip_unprivileged_port_start, value: "0"}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "staffetta.selector" . | nindent 18 }}
      {{- if .Values.zones.enabled }}
      topologySpreadConstraints:
        - topologyKey: {{ .Values.zones.label }}
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- include "staffetta.selector" . | nindent 14 }}
      {{- end }}
      containers:
        - name: staffetta
          image: "{{ required "set image.repository" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          command: [sh, /etc/staffetta/start]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- if .Values.zones.enabled }}
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .Values.zones.label }}']"}}
            {{- end }}
            - {name: STAFFETTA_CONFIG, value: /etc/staffetta/staffetta.conf}
            - {name: STAFFETTA_HEAP, value: {{ .Values.heap | quote }}}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: admin, containerPort: 10083}
            {{- range $listener, $port := include "staffetta.listeners" . | fromYaml }}
            - {name: {{ $listener }}, containerPort: {{ $port }}}
            {{- end }}
          # Holds up an update or an eviction of the next pod until this one has caught up, which can take days after the
          # loss of a disk.
          startupProbe:
            exec:
              command: [sh, -c, 'STAFFETTA_JAVA_OPTIONS= staffetta node check "$POD_NAME"']
            periodSeconds: 10
            timeoutSeconds: 30
            failureThreshold: 60480
          readinessProbe:
            httpGet: {path: "/ready?reading=true", port: admin, scheme: HTTPS}
            periodSeconds: 3
            timeoutSeconds: 3
          # Passes without a quorum, which a restart would not bring back.
          livenessProbe:
            httpGet: {path: /alive, port: admin, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 12
          lifecycle:
            # Until the load balancer has stopped sending new clients.
            preStop:
              exec: {command: [sleep, "{{ $preStop }}"]}
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- if .Values.storage.bodies.size }}
            - {name: bodies, mountPath: /bodies}
            {{- end }}
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /etc/staffetta, readOnly: true}
            - {name: secrets, mountPath: /etc/staffetta-secrets, readOnly: true}
            {{- if .Values.masterKeySecret }}
            - {name: master-key, mountPath: /etc/staffetta-master-key, readOnly: true}
            {{- end }}
            {{- if .Values.tlsSecret }}
            - {name: tls, mountPath: /etc/staffetta-tls, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: settings, configMap: {name: {{ $name }}}}
        - {name: secrets, secret: {secretName: {{ .Values.existingSecret | default $name | quote }}}}
        {{- with .Values.masterKeySecret }}
        - {name: master-key, secret: {secretName: {{ . | quote }}}}
        {{- end }}
        {{- with .Values.tlsSecret }}
        - {name: tls, secret: {secretName: {{ . | quote }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {{- include "staffetta.claim" .Values.storage | nindent 8 }}
    {{- if .Values.storage.bodies.size }}
    - metadata: {name: bodies}
      spec: {{- include "staffetta.claim" .Values.storage.bodies | nindent 8 }}
    {{- end }}
