apiVersion: v1
kind: Secret
metadata:
  {{- include "ambry.metadata" . | nindent 2 }}
data:
  access.json: {{ include "ambry.access" . | b64enc | quote }}
  {{- with .Values.config }}
  ambry.json: {{ toPrettyJson . | b64enc | quote }}
  {{- end }}
  {{- if not .Values.existingSecret }}
  {{- $kept := dig "data" "rootPassword" "" (lookup "v1" "Secret" .Release.Namespace (include "ambry.name" .)) }}
  rootUser: {{ .Values.rootUser | b64enc | quote }}
  rootPassword: {{ .Values.rootPassword | b64enc | default $kept | default (randAlphaNum 40 | b64enc) | quote }}
  {{- end }}
  {{- range $index, $user := .Values.users }}
  {{- with $user.secretKey }}
  user{{ $index }}: {{ b64enc . | quote }}
  {{- end }}
  {{- end }}
