{{- $name := include "ambry.name" . -}}
{{- $storage := .Values.persistence -}}
{{- $isCluster := eq .Values.mode "distributed" -}}
{{- $volumes := include "ambry.volumes" . | splitList " " -}}
{{- $probe := ternary "port: s3, scheme: HTTPS" "port: s3" (eq (include "ambry.scheme" .) "https") -}}
{{- $args := list "server" (include "ambry.drives" .) "--access-file" "/etc/ambry/access.json" -}}
{{- if (.Values.tls).enabled }}{{ $args = concat $args (list "--certs-dir" "/etc/ambry-tls") }}{{ end -}}
{{- if .Values.config }}{{ $args = concat $args (list "--config" "/etc/ambry/ambry.json") }}{{ end -}}
{{- with (.Values.site).address }}{{ $args = concat $args (list "--site-listen" "*:9443" "--site-address" .) }}{{ end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "ambry.metadata" . | nindent 2 }}
spec:
  replicas: {{ include "ambry.replicas" . }}
  {{- if $isCluster }}
  serviceName: {{ $name }}-svc
  # No pod of a new cluster is ready before all have started.
  podManagementPolicy: Parallel
  # A release that fails soon after its start reaches only one pod.
  minReadySeconds: 30
  {{- else }}
  serviceName: {{ $name }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "ambry.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "ambry.selector" . | nindent 8 }}
      annotations:
        # Variables are read at the start, so changed keys need a new pod.
        checksum/keys: {{ list .Values.rootUser .Values.rootPassword .Values.users | toJson | sha256sum | quote }}
        {{- with .Values.config }}
        checksum/config: {{ toJson . | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A stop lets running requests finish for 30 s. In a cluster, preStop comes first.
      terminationGracePeriodSeconds: {{ ternary (add 90 (include "ambry.waitSeconds" .)) 60 $isCluster }}
      securityContext: {fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ include "ambry.affinity" . }}
      containers:
        - name: ambry
          {{- include "ambry.container" . | nindent 10 }}
          args: {{ concat $args .Values.extraArgs | toJson }}
          env:
            {{- include "ambry.rootKeys" . | nindent 12 }}
            - name: MINIO_DEFAULT_BUCKETS
              value: "{{ range .Values.buckets }}{{ .name }}:{{ .policy | default "none" }} {{ end }}"
            {{- if .Values.metrics.serviceMonitor.enabled }}
            - {name: MINIO_PROMETHEUS_AUTH_TYPE, value: public}
            {{- end }}
            {{- range $index, $user := .Values.users }}
            - name: USER_SECRET_{{ $index }}
              valueFrom:
                secretKeyRef:
                  name: {{ $user.existingSecret | default $name | quote }}
                  key: {{ $user.existingSecretKey | default (printf "user%d" $index) | quote }}
            {{- end }}
            {{- range $variable, $value := .Values.environment }}
            - {name: {{ quote $variable }}, value: {{ quote $value }}}
            {{- end }}
          ports:
            - {name: s3, containerPort: 9000}
            {{- if (.Values.site).address }}
            - {name: site, containerPort: 9443}
            {{- end }}
          # A start after a crash may rebuild an index.
          startupProbe: {httpGet: {path: /minio/health/live, {{ $probe }}}, periodSeconds: 2, failureThreshold: 900}
          livenessProbe: {httpGet: {path: /minio/health/live, {{ $probe }}}, timeoutSeconds: 5, failureThreshold: 6}
          {{- if $isCluster }}
          # Rollouts and the disruption budget count ready pods, so a pod is unready until it has caught up.
          readinessProbe: {httpGet: {path: "/minio/health/ready?synced=true", {{ $probe }}}, timeoutSeconds: 10}
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - |
                    {{- include "ambry.mayStop" . | nindent 20 }}
                    # The service needs a moment to stop routing to this pod.
                    sleep 5
                    may_stop 127.0.0.1
          {{- else }}
          readinessProbe: {httpGet: {path: /minio/health/ready, {{ $probe }}}, timeoutSeconds: 5}
          {{- end }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            {{- range $volumes }}
            - {name: {{ . }}, mountPath: /{{ . }}}
            {{- end }}
            {{- if (.Values.tls).enabled }}
            - {name: tls, mountPath: /etc/ambry-tls, readOnly: true}
            {{- end }}
            - {name: access, mountPath: /etc/ambry, readOnly: true}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
        - name: access
          secret:
            secretName: {{ $name }}
            items:
              - {key: access.json, path: access.json}
              {{- if .Values.config }}
              - {key: ambry.json, path: ambry.json}
              {{- end }}
        {{- if (.Values.tls).enabled }}
        - name: tls
          secret:
            secretName: {{ required "tls.enabled needs tls.certSecret" .Values.tls.certSecret | quote }}
            items:
              - {key: {{ quote .Values.tls.publicCrt }}, path: public.crt}
              - {key: {{ quote .Values.tls.privateKey }}, path: private.key}
        {{- end }}
        {{- if not $storage.enabled }}
        {{- range $volumes }}
        - {name: {{ . }}, emptyDir: {}}
        {{- end }}
        {{- else if $storage.existingClaim }}
        - {name: data, persistentVolumeClaim: {claimName: {{ quote $storage.existingClaim }}}}
        {{- end }}
  {{- if and $storage.enabled (not $storage.existingClaim) }}
  # Kubernetes refuses any change of this template, so it keeps the first size. claim.yaml has the current one.
  volumeClaimTemplates:
    {{- range $volumes }}
    - metadata: {name: {{ . }}}
      spec:
        {{- include "ambry.claim" (dict "storage" $storage "size" (include "ambry.firstSize" $)) | nindent 8 }}
    {{- end }}
  {{- end }}
