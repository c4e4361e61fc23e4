{{- /* With parallel pod management, Kubernetes replaces a pod although another is unready. So Helm asks first. */}}
{{- if and (eq .Values.mode "distributed") (.Values.maintenance | default dict | dig "checkBeforeUpgrade" true) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "ambry.name" . }}-upgrade
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      containers:
        - name: upgrade
          {{- include "ambry.container" . | nindent 10 }}
          env:
            - {name: HOSTS, value: {{ include "ambry.installedHosts" . | quote }}}
          args:
            - sh
            - -c
            - |
              {{- include "ambry.mayStop" . | nindent 14 }}
              for host in $HOSTS; do
                may_stop "$host" && continue
                echo "The store may not survive a restart of $host. See 'ambryctl status', or set maintenance.checkBeforeUpgrade=false."
                exit 1
              done
{{- end }}
