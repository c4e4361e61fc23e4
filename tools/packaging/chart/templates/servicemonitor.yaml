{{- if .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "ambry.metadata" . | nindent 2 }}
    {{- with .Values.metrics.serviceMonitor.additionalLabels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "ambry.selector" . | nindent 6 }}
  endpoints:
    - port: s3
      path: /minio/v2/metrics/cluster
      interval: {{ quote .Values.metrics.serviceMonitor.interval }}
      {{- if (.Values.tls).enabled }}
      scheme: https
      # Prometheus dials the pods' addresses, which no certificate names. The metrics are public.
      tlsConfig: {insecureSkipVerify: true}
      {{- end }}
{{- end }}
