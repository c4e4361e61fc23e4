apiVersion: v1
kind: Service
metadata:
  {{- include "ambry.metadata" . | nindent 2 }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "ambry.selector" . | nindent 4 }}
  ports:
    - {name: s3, port: {{ int .Values.service.port }}, targetPort: s3}
